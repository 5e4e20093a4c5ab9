package io.raftkv.ctl.base.host;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;

/** Refuses to start a cluster member that has lost its data, and would serve an empty store. */
public final class ReinstalledMemberException extends CtlException {
    /** The remedy in a single-node cluster, where {@code doctor} cannot distinguish the host from a new standalone node. */
    public static final String SOLE_NODE_REMEDY =
            "restore its configuration and data directory, or recover from a backup: raftkvctl runbook show total-loss";

    private static final long serialVersionUID = 1L;

    private final String node;

    public ReinstalledMemberException(String node) {
        this(
                node,
                "it has only the package's default configuration and no data in " + NodeEntry.DATA_DIRECTORY
                        + ". It would run as an unsecured standalone node on the member's address");
    }

    public ReinstalledMemberException(String node, String reason) {
        super(ExitCode.REFUSED, node + " was not started, because " + reason, "raftkvctl doctor");
        this.node = node;
    }

    public String node() {
        return node;
    }
}
