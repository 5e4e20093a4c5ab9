package io.raftkv.node.cluster;

/**
 * The id of one process life: a counter that the data directory keeps, above random bits. A later life of the same
 * data directory has a higher counter. So if members have seen a counter that this directory never reached, or
 * reached with other random bits, then this directory is an old copy.
 */
public final class BootId {
    private static final int RANDOM_BITS = 20;

    private BootId() {}

    /** The id of a new life. @param random any number; its low bits are taken */
    public static long of(long counter, long random) {
        return counter << RANDOM_BITS | random & (1L << RANDOM_BITS) - 1;
    }

    public static long counter(long bootId) {
        return bootId >>> RANDOM_BITS;
    }

    /**
     * Whether {@code seen}, which members recorded, shows that the directory behind {@code local} is an old copy.
     */
    public static boolean indicatesStaleDataDir(long seen, long local) {
        return seen != local && counter(seen) >= counter(local);
    }
}
