package io.raftkv.ctl.base.context;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;

/** Thrown when several contexts are configured and none is selected. */
public final class NoContextSelectedException extends CtlException {
    private static final long serialVersionUID = 1L;

    NoContextSelectedException() {
        super(
                ExitCode.USAGE,
                "there are several contexts, and none is selected",
                "raftkvctl context use NAME, or --context NAME");
    }
}
