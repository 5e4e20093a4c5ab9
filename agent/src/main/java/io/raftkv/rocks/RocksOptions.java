package io.raftkv.rocks;

import io.raftkv.util.Check;

/**
 * The resource limits for a RocksDB key space.
 *
 * @param blockCacheBytes the cache size for decompressed blocks, indexes and filters
 * @param memtableBytes the total memtable size for all column families
 * @param scansCached whether scans populate the block cache
 */
public record RocksOptions(long blockCacheBytes, long memtableBytes, boolean scansCached) {
    private static final long MIN_BYTES = 1 << 20;

    public RocksOptions {
        Check.argument(blockCacheBytes >= MIN_BYTES, "block cache below 1 MiB: %s", blockCacheBytes);
        Check.argument(memtableBytes >= MIN_BYTES, "memtables below 1 MiB: %s", memtableBytes);
    }

    /** Assigns two thirds of {@code budgetBytes} to the block cache and one third to memtables. */
    public static RocksOptions ofBudget(long budgetBytes) {
        long memtableBytes = Math.max(MIN_BYTES, budgetBytes / 3);
        return new RocksOptions(Math.max(MIN_BYTES, budgetBytes - memtableBytes), memtableBytes, true);
    }

    /** Returns a copy suited to callers that read everything once. */
    public RocksOptions withoutCachedScans() {
        return new RocksOptions(blockCacheBytes, memtableBytes, false);
    }
}
