package io.raftkv.api.node;

/** @param hitRate 0 to 1; 0 before the first read */
public record CacheStats(
        boolean enabled,
        long entries,
        long maxEntries,
        long bytes,
        long hits,
        long misses,
        double hitRate,
        long evictions) {}
