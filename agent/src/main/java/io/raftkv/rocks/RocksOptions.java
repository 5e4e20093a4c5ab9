package io.raftkv.rocks;

import io.raftkv.util.Check;

/**
 * The resources that a key space may use.
 *
 * @param blockCacheBytes decompressed blocks, indexes and filters of the files on disk
 * @param memtableBytes recent writes of all column families together, not yet in files
 * @param backgroundJobs threads that flush and compact
 * @param scansCached whether scans leave what they read in the cache, for the next reader
 */
public record RocksOptions(long blockCacheBytes, long memtableBytes, int backgroundJobs, boolean scansCached) {
    private static final long MIN_BYTES = 1 << 20;

    public RocksOptions {
        Check.argument(blockCacheBytes >= MIN_BYTES, "block cache below 1 MiB: %s", blockCacheBytes);
        Check.argument(memtableBytes >= MIN_BYTES, "memtables below 1 MiB: %s", memtableBytes);
        Check.argument(backgroundJobs >= 2, "a flush must not wait for a compaction, so at least 2 jobs");
    }

    /** Two thirds of {@code budgetBytes} for reads, one third for writes. */
    public static RocksOptions ofBudget(long budgetBytes) {
        long memtableBytes = Math.max(MIN_BYTES, budgetBytes / 3);
        return new RocksOptions(Math.max(MIN_BYTES, budgetBytes - memtableBytes), memtableBytes, 2, true);
    }

    /** For callers that read everything once. */
    public RocksOptions withoutCachedScans() {
        return new RocksOptions(blockCacheBytes, memtableBytes, backgroundJobs, false);
    }
}
