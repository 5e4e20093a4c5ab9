package io.raftkv.ctl.base.output;

import io.raftkv.api.ExitCode;

/** The limits that follow from the size of this process's heap. */
public final class HeapLimit {
    /** The most that one value or buffer may hold: an eighth of the heap in whole MiB, which leaves space for copies. */
    public static final long BUFFER_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8 >> 20 << 20;

    public static final String REMEDY = "raise the heap limit, as in RAFTKVCTL_JAVA_OPTS=-Xmx"
            + ((Runtime.getRuntime().maxMemory() >> 29) + 1) + "g";

    private HeapLimit() {}

    public static CtlException exceeded(OutOfMemoryError cause) {
        return new CtlException(ExitCode.FAILURE, "out of memory (" + cause.getMessage() + "); " + REMEDY, null, cause);
    }
}
