package io.raftkv.ctl.base.host;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;

/** Refuses to start a cluster member whose host has a {@linkplain HostService#isFreshInstallation fresh installation}. */
public final class ReinstalledMemberException extends CtlException {
    /** The remedy in a single-node cluster, where {@code doctor} cannot distinguish the host from a new standalone node. */
    public static final String SOLE_NODE_REMEDY =
            "restore its configuration and data directory, or recover from a backup: raftkvctl runbook show total-loss";

    private static final long serialVersionUID = 1L;

    private final String node;

    public ReinstalledMemberException(String node) {
        super(
                ExitCode.REFUSED,
                node + " was not started, because it has only the package's default configuration and no data in "
                        + NodeEntry.DATA_DIRECTORY
                        + ". It would run as an unsecured standalone node on the member's address",
                "raftkvctl doctor");
        this.node = node;
    }

    public String node() {
        return node;
    }
}
