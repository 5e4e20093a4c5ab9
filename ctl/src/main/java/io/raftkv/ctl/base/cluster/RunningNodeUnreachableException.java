package io.raftkv.ctl.base.cluster;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;

/** A node runs, and its HTTP port was never reached from here: clients elsewhere may be served by it. */
public final class RunningNodeUnreachableException extends CtlException {
    private static final long serialVersionUID = 1L;

    /** @param url that was tried */
    public RunningNodeUnreachableException(String node, String url) {
        super(
                ExitCode.TIMEOUT,
                node + " is running, but does not respond at " + url
                        + ". It was left running because it may be serving clients",
                "make sure that this machine can reach that address, then resume");
    }
}
