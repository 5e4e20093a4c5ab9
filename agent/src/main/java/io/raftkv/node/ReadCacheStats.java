package io.raftkv.node;

/** @param hits reads answered from the cache, {@code misses} those that went to the key space */
public record ReadCacheStats(
        boolean enabled,
        long entries,
        long maxEntries,
        long bytes,
        long hits,
        long misses,
        long evictionsBySize,
        long evictionsByAge) {
    /** 0 to 1; 0 before the first read. */
    public double hitRate() {
        long reads = hits + misses;
        return reads == 0 ? 0 : (double) hits / reads;
    }

    public long evictions() {
        return evictionsBySize + evictionsByAge;
    }
}
