package io.raftkv.ctl.base.output;

import java.io.IOException;

/** A result cannot be written to stdout, so there is no point in continuing. */
public final class StdoutWriteException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean brokenPipe;

    StdoutWriteException(boolean brokenPipe, IOException cause) {
        super("cannot write to standard output: " + cause.getMessage(), cause);
        this.brokenPipe = brokenPipe;
    }

    /** Whether it was a pipe whose reader has read enough, such as {@code head}: that is not an error. */
    public boolean isBrokenPipe() {
        return brokenPipe;
    }
}
