package io.raftkv.config;

/**
 * The division of {@code limits.memory} among the heap and the caches. The heap size is fixed when the JVM starts.
 *
 * @param totalBytes the value of {@code limits.memory}
 * @param heapBytes the maximum heap size, including the read cache
 * @param blockCacheBytes RocksDB's off-heap cache for blocks, indexes and filters
 * @param memtableBytes RocksDB's off-heap memtables
 * @param readCacheBytes the maximum size of the on-heap read cache
 */
public record MemoryBudget(
        long totalBytes, long heapBytes, long blockCacheBytes, long memtableBytes, long readCacheBytes) {
    private static final long STORE_BYTES_MIN = 32L << 20;

    /** The heap that the agent's own objects and one applied entry need. */
    private static final long FIXED_HEAP_BYTES = 48L << 20;

    /** Returns a quarter of the heap, or less if the heap is so small that its fixed part matters. */
    public static long heapShare(long heapBytes) {
        return Math.max(0, Math.min(heapBytes / 4, (heapBytes - FIXED_HEAP_BYTES) / 3));
    }

    /** Returns the heap size to start the JVM with. */
    public static long heapBytes(long totalBytes) {
        return totalBytes / 2;
    }

    /**
     * Computes the budget. RocksDB gets half of the non-heap memory, two thirds of it for the block cache. The other
     * half is left for network buffers, code and thread stacks. The read cache gets {@code cache.max_bytes}, up to one
     * {@link #heapShare}.
     */
    public static MemoryBudget of(AgentConfig config, long heapBytes) {
        long totalBytes = config.limits().memoryBytes();
        long storeBytes = Math.max(STORE_BYTES_MIN, (totalBytes - heapBytes) / 2);
        long memtableBytes = storeBytes / 3;
        long readCacheBytes = config.cache().enabled() ? Math.min(config.cache().maxBytes(), heapShare(heapBytes)) : 0;
        return new MemoryBudget(totalBytes, heapBytes, storeBytes - memtableBytes, memtableBytes, readCacheBytes);
    }
}
