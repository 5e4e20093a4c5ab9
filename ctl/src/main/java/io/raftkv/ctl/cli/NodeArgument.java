package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;
import picocli.CommandLine.Parameters;

/** The argument that selects a node from the inventory, for commands that need its host. */
public final class NodeArgument {
    @Parameters(paramLabel = "ID", description = "Node ID.")
    private String id;

    public String id() {
        return id;
    }

    /**
     * Returns the node's inventory entry.
     *
     * @throws CtlException if there is none; the error lists the known nodes
     */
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
     * Returns all nodes in the inventory.
     *
     * @throws CtlException if the inventory is empty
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
}
