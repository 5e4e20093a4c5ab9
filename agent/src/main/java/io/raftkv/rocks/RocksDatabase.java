package io.raftkv.rocks;

import io.raftkv.statemachine.KeySpaceException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.TablePropertiesCollectorFactory;

/** An open RocksDB with the native objects that must live as long as it does. */
final class RocksDatabase implements AutoCloseable {
    private static final long SMALLEST_MEMTABLE_BYTES = 1 << 20;
    private static final long LARGEST_MEMTABLE_BYTES = 64 << 20;
    private static final int BLOCK_BYTES = 8 << 10;
    private static final double BLOOM_BITS_PER_KEY = 10;

    /** Most keys that are read are not in the memtable, whose search is slower than a filter. */
    private static final double MEMTABLE_BLOOM_SHARE = 0.02;

    /**
     * A table's index or filter must fit into one shard of the cache, or every read loads it again. With long keys, an
     * index can have tens of megabytes, whereas RocksDB's default shards can be as small as 512 KiB.
     */
    private static final long SHARD_BYTES_MIN = 32 << 20;

    private static final int SHARDS_MAX = 64;
    /**
     * The cache's high-priority share. Every read needs indexes and filters, which data blocks would otherwise evict.
     */
    private static final double INDEXES_AND_FILTERS_SHARE = 0.5;

    /** A compaction needs free space for its output, so it should fit into the default {@code storage.reserve}. */
    private static final long COMPACTION_BYTES_MAX = 256L << 20;

    /** A table is compacted if half of this many consecutive entries are tombstones, which slow down every scan. */
    private static final int TOMBSTONE_WINDOW = 8192;

    /** The number of flush and compaction threads. Two are needed, because a flush must not wait for a compaction. */
    private static final int BACKGROUND_JOBS = 2;

    static {
        RocksDB.loadLibrary();
    }

    private final List<AutoCloseable> nativeObjects = new ArrayList<>();
    private final Map<ColumnFamily, ColumnFamilyHandle> handles = new EnumMap<>(ColumnFamily.class);
    private final RocksDB rocks;
    private final boolean scansCached;

    private RocksDatabase(Path directory, RocksOptions options, boolean readOnly) throws RocksDBException {
        BloomFilter bloom = register(new BloomFilter(BLOOM_BITS_PER_KEY));
        Cache cache =
                register(new LRUCache(options.blockCacheBytes(), shardBits(options), false, INDEXES_AND_FILTERS_SHARE));
        ColumnFamilyOptions familyOptions = register(familyOptions(options, cache, bloom));
        DBOptions databaseOptions = register(databaseOptions(options));
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        for (ColumnFamily family : ColumnFamily.values()) {
            descriptors.add(new ColumnFamilyDescriptor(family.familyName(), familyOptions));
        }
        List<ColumnFamilyHandle> opened = new ArrayList<>();
        String path = directory.toString();
        this.scansCached = options.scansCached();
        this.rocks = readOnly
                ? RocksDB.openReadOnly(databaseOptions, path, descriptors, opened)
                : RocksDB.open(databaseOptions, path, descriptors, opened);
        for (ColumnFamily family : ColumnFamily.values()) {
            handles.put(family, opened.get(family.ordinal()));
        }
    }

    static RocksDatabase open(Path directory, RocksOptions options, boolean readOnly) {
        try {
            return new RocksDatabase(directory, options, readOnly);
        } catch (RocksDBException e) {
            // RocksDB drops the subcode when it wraps an error, as it does if it cannot write its options file.
            boolean outOfSpace =
                    isOutOfSpace(e) || String.valueOf(e.getMessage()).contains("No space left on device");
            throw new KeySpaceException(
                    "cannot open the key space in " + directory + ": " + e.getMessage(), e, outOfSpace);
        }
    }

    static boolean isOutOfSpace(RocksDBException e) {
        return e.getStatus() != null && e.getStatus().getSubCode() == Status.SubCode.NoSpace;
    }

    RocksDB rocks() {
        return rocks;
    }

    boolean scansCached() {
        return scansCached;
    }

    ColumnFamilyHandle handle(ColumnFamily family) {
        return handles.get(family);
    }

    @Override
    public void close() {
        handles.values().forEach(ColumnFamilyHandle::close);
        rocks.close();
        for (int i = nativeObjects.size() - 1; i >= 0; i--) {
            closeQuietly(nativeObjects.get(i));
        }
    }

    private static int shardBits(RocksOptions options) {
        long shards = Math.max(1, Math.min(SHARDS_MAX, options.blockCacheBytes() / SHARD_BYTES_MIN));
        return Long.numberOfTrailingZeros(Long.highestOneBit(shards));
    }

    private static ColumnFamilyOptions familyOptions(RocksOptions options, Cache cache, BloomFilter bloom) {
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setBlockSize(BLOCK_BYTES)
                .setFilterPolicy(bloom)
                // Cache them, so that the memory limit covers them regardless of the number of keys.
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
        long memtableBytes =
                Math.max(SMALLEST_MEMTABLE_BYTES, Math.min(LARGEST_MEMTABLE_BYTES, options.memtableBytes() / 2));
        return compactingOnDeletion()
                .setMaxCompactionBytes(COMPACTION_BYTES_MAX)
                .setTableFormatConfig(table)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setWriteBufferSize(memtableBytes)
                .setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM_SHARE)
                .setMemtableWholeKeyFiltering(true)
                .setLevelCompactionDynamicLevelBytes(true);
    }

    /** The Java binding offers this column family option only on the combined options. */
    private static ColumnFamilyOptions compactingOnDeletion() {
        try (DBOptions unused = new DBOptions();
                ColumnFamilyOptions base = uncachingDeletedTables();
                Options combined = new Options(unused, base);
                var collector = TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                        TOMBSTONE_WINDOW, TOMBSTONE_WINDOW / 2, 0)) {
            combined.setTablePropertiesCollectorFactory(List.of(collector));
            return new ColumnFamilyOptions(combined);
        }
    }

    /**
     * Drops a deleted table's blocks from the block cache. Otherwise, they would fill the whole cache even if the data
     * is small. The Java binding has no setter for this option; RocksDB's documentation suggests the value.
     */
    private static ColumnFamilyOptions uncachingDeletedTables() {
        Properties options = new Properties();
        options.setProperty("uncache_aggressiveness", "300");
        return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(options));
    }

    private static DBOptions databaseOptions(RocksOptions options) {
        return new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                // RocksDB's WAL is disabled. If column families were flushed separately, a checkpoint could contain a
                // header that is newer than its keys.
                .setAtomicFlush(true)
                .setAvoidFlushDuringShutdown(true)
                .setDbWriteBufferSize(options.memtableBytes())
                .setMaxBackgroundJobs(BACKGROUND_JOBS)
                // By default, each open starts up to 15 threads. That costs more than reading the footers, which are in
                // the page cache after the snapshot was copied or hashed.
                .setMaxFileOpeningThreads(1)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(1)
                .setStatsDumpPeriodSec(0);
    }

    private <T extends AutoCloseable> T register(T nativeObject) {
        nativeObjects.add(nativeObject);
        return nativeObject;
    }

    private static void closeQuietly(AutoCloseable nativeObject) {
        try {
            nativeObject.close();
        } catch (Exception e) {
            throw new KeySpaceException("cannot release a native object", e);
        }
    }
}
