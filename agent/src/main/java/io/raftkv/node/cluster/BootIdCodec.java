package io.raftkv.node.cluster;

/**
 * Encodes boot IDs, which identify one run of an agent. The high bits hold a counter that is stored in the data
 * directory and increases with each start; the low bits are random. A directory is stale if members have seen a counter
 * that it never reached, or the same counter with different random bits.
 */
public final class BootIdCodec {
    private static final int RANDOM_BITS = 20;

    private BootIdCodec() {}

    /**
     * Creates a boot ID.
     *
     * @param random any number; only its low bits are used
     */
    public static long of(long counter, long random) {
        return counter << RANDOM_BITS | random & (1L << RANDOM_BITS) - 1;
    }

    public static long counter(long bootId) {
        return bootId >>> RANDOM_BITS;
    }

    /**
     * Returns whether {@code seen}, the boot ID that members recorded, proves that the data directory of {@code local}
     * is stale.
     */
    public static boolean indicatesStaleDataDir(long seen, long local) {
        return seen != local && counter(seen) >= counter(local);
    }
}
