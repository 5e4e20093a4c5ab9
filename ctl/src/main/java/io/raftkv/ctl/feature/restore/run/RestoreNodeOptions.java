package io.raftkv.ctl.feature.restore.run;

import java.util.List;
import picocli.CommandLine.Option;

/** Command-line options that select which of the context's nodes to restore. The default is all nodes. */
final class RestoreNodeOptions {
    @Option(
            names = "--node",
            paramLabel = "ID",
            description = "Restore only this node, as a single-node cluster on its host. The node must not"
                    + " be a member of a running cluster.")
    private String node;

    @Option(
            names = "--without",
            paramLabel = "ID",
            split = ",",
            description = "Exclude these nodes because their hosts are lost or down. If they return, they are"
                    + " fenced: they reject client requests.")
    private List<String> without = List.of();

    /** Returns the single node to restore, or {@code null} for a cluster. */
    String node() {
        return node;
    }

    List<String> without() {
        return without;
    }
}
