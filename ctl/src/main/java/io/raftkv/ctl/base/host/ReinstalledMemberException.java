package io.raftkv.ctl.base.host;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;

/** Refuses to start a cluster member whose host has a {@linkplain HostService#isFreshInstallation fresh installation}. */
public final class ReinstalledMemberException extends CtlException {
    private static final long serialVersionUID = 1L;

    public ReinstalledMemberException(String node) {
        this(node, "raftkvctl doctor");
    }

    private ReinstalledMemberException(String node, String remedy) {
        super(
                ExitCode.REFUSED,
                node + " was not started, because it has no data and only the package's default configuration."
                        + " It would serve an empty, unsecured store on the member's address",
                remedy);
    }

    /** Returns the refusal for an operation that has begun, and cannot finish because it does not configure the host again. */
    public static ReinstalledMemberException duringOperation(String node) {
        return new ReinstalledMemberException(
                node, "abandon the operation with raftkvctl op abort --as-it-stands ID; then: raftkvctl doctor");
    }
}
