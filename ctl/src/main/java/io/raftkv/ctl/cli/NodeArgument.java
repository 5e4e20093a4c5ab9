package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.context.Context;
import io.raftkv.ctl.context.NodeEntry;
import io.raftkv.ctl.hosts.Host;
import io.raftkv.ctl.hosts.OfflineAgent;
import io.raftkv.ctl.hosts.OfflineAgent.AgentProgram;
import io.raftkv.ctl.output.CtlException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A node of the inventory, for what needs its host. */
public final class NodeArgument {
    @Parameters(paramLabel = "ID", description = "Node ID.")
    private String id;

    public String id() {
        return id;
    }

    /** @throws CtlException when the inventory does not have it, naming those that it has */
    public NodeEntry entry(Invocation invocation) {
        return entry(invocation.context(), id);
    }

    public static NodeEntry entry(Context context, String id) {
        return context.node(id).orElseThrow(() -> {
            List<String> known = context.nodes().stream().map(NodeEntry::id).toList();
            return new CtlException(
                    ExitCode.NOT_FOUND,
                    "there is no node '" + id + "' in the inventory of context " + context.name(),
                    known.isEmpty()
                            ? "raftkvctl context add " + context.name() + " --replace --node id=" + id
                                    + ",http=http://HOST:8080,ssh=HOST"
                            : "known nodes: " + String.join(", ", known));
        });
    }

    /**
     * Every node of the inventory, for what needs their hosts.
     *
     * @throws CtlException when it has none
     */
    public static List<NodeEntry> all(Context context) {
        if (context.nodes().isEmpty()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "context " + context.name() + " has no inventory, so its nodes' hosts are unknown",
                    "raftkvctl context add " + context.name() + " --replace --node id=ID,http=URL,ssh=HOST,sudo=true");
        }
        return context.nodes();
    }

    /** The data that a command reads: a directory on this machine, or that of a node in the inventory, on its host. */
    public static final class StoppedNode {
        @Parameters(arity = "0..1", paramLabel = "DATA_DIR", description = "Data directory on this machine.")
        private Path directory;

        @Option(
                names = "--node",
                paramLabel = "ID",
                description = "Use this node's data directory, on its host, instead of DATA_DIR. The node must be"
                        + " listed in the context.")
        private String id;

        /** Where it lies, and the program that reads it there. */
        public record Place(OfflineAgent agent, String directory) {}

        public Place place(Invocation invocation) {
            if (directory == null && id == null || directory != null && id != null) {
                throw new CtlException(
                        ExitCode.USAGE,
                        directory == null
                                ? "no data directory was given"
                                : "both a data directory and a node were given",
                        "specify a DATA_DIR on this machine, or --node ID for a node in the inventory");
            }
            return directory == null ? ofInventory(invocation, id) : onThisMachine(invocation, directory);
        }

        public static Place onThisMachine(Invocation invocation, Path directory) {
            NodeEntry here = NodeEntry.local(Host.THIS_MACHINE, "http://127.0.0.1", directory.toAbsolutePath());
            String path = directory.toAbsolutePath().normalize().toString();
            return new Place(invocation.hosts().offlineAgent(here), path);
        }

        public static Place ofInventory(Invocation invocation, String id) {
            Context context = invocation.context();
            NodeEntry node = NodeArgument.entry(context, id);
            return new Place(invocation.hosts().offlineAgent(node), node.dataDirectory().toString());
        }

    }
}
