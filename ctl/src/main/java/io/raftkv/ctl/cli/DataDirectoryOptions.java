package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Path;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that select a data directory, either on this machine or on an inventory node's host. */
public final class DataDirectoryOptions {
    @Parameters(arity = "0..1", paramLabel = "DATA_DIR", description = "Data directory on this machine.")
    private Path directory;

    @Option(
            names = "--node",
            paramLabel = "ID",
            description = "Use this node's data directory, on its host, instead of DATA_DIR. The node must be"
                    + " listed in the context.")
    private String id;

    public DataDirectoryLocation resolve(Invocation invocation) {
        if ((directory == null) == (id == null)) {
            throw CtlException.usage(
                    directory == null ? "no data directory was given" : "both a data directory and a node were given",
                    "specify a DATA_DIR on this machine, or --node ID for a node in the inventory");
        }
        return directory == null ? ofInventory(invocation, id) : onThisMachine(invocation, directory);
    }

    public static DataDirectoryLocation onThisMachine(Invocation invocation, Path directory) {
        NodeEntry localNode = NodeEntry.local(Host.THIS_MACHINE, "http://127.0.0.1", directory.toAbsolutePath());
        String path = directory.toAbsolutePath().normalize().toString();
        return new DataDirectoryLocation(invocation.hosts().offlineAgent(localNode), path);
    }

    public static DataDirectoryLocation ofInventory(Invocation invocation, String id) {
        NodeEntry node = invocation.node(id);
        return new DataDirectoryLocation(
                invocation.hosts().offlineAgent(node), node.dataDirectory().toString());
    }
}
