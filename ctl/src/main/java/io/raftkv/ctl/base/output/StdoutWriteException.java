package io.raftkv.ctl.base.output;

import java.io.IOException;

/** Thrown to abort a command when its result cannot be written to stdout. */
public final class StdoutWriteException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean brokenPipe;

    StdoutWriteException(boolean brokenPipe, IOException cause) {
        super("cannot write to standard output: " + cause.getMessage(), cause);
        this.brokenPipe = brokenPipe;
    }

    /** Returns whether the reader, such as {@code head}, closed the pipe. This is not treated as an error. */
    public boolean isBrokenPipe() {
        return brokenPipe;
    }
}
