package io.raftkv.node;

/**
 * The read cache's statistics.
 *
 * @param hits the reads served from the cache
 * @param misses the reads that went to the key space
 */
public record ReadCacheStats(
        boolean enabled,
        long entries,
        long maxEntries,
        long bytes,
        long hits,
        long misses,
        long evictionsBySize,
        long evictionsByAge) {
    /** Returns the hit rate from 0 to 1, or 0 before the first read. */
    public double hitRate() {
        long reads = hits + misses;
        return reads == 0 ? 0 : (double) hits / reads;
    }

    public long evictions() {
        return evictionsBySize + evictionsByAge;
    }
}
