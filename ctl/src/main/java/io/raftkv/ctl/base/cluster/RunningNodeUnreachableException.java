package io.raftkv.ctl.base.cluster;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;

/**
 * Thrown when a node is running but its HTTP port has never been reached from this machine. The node may still be
 * serving other clients.
 */
public final class RunningNodeUnreachableException extends CtlException {
    private static final long serialVersionUID = 1L;

    /** @param url the URL that was tried */
    public RunningNodeUnreachableException(String node, String url) {
        super(
                ExitCode.TIMEOUT,
                node + " is running, but does not respond at " + url
                        + ". It was left running because it may be serving clients",
                "make sure that this machine can reach that address, then resume");
    }
}
