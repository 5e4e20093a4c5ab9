package io.raftkv.node.write;

/**
 * The amount of WAL that makes a snapshot due at once, because a restart would have to replay it. Changes count as well
 * as bytes, because many small changes replay more slowly than a few large ones.
 */
public final class ReplayLimit {
    public static final long BYTES = 256L << 20;
    public static final long CHANGES = 1_000_000;

    private ReplayLimit() {}

    /** Returns the fraction of the limit that this much WAL uses. */
    public static double fraction(long bytes, long changes) {
        return Math.max((double) bytes / BYTES, (double) changes / CHANGES);
    }
}
