package io.raftkv.api.node;

/**
 * The read cache's statistics in {@code GET /stats}.
 *
 * @param hits the reads served from the cache
 * @param misses the reads that went to the key space
 * @param hitRate from 0 to 1; 0 before the first read
 */
public record CacheStats(
        boolean enabled,
        long entries,
        long maxEntries,
        long bytes,
        long hits,
        long misses,
        double hitRate,
        long evictions) {}
