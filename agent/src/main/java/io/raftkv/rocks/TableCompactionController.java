package io.raftkv.rocks;

import io.raftkv.util.DaemonThreads;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;

/** Controls the compaction of one database's table files. Used by one thread. */
final class TableCompactionController {
    private static final long SPACE_CHECK_MILLIS = 20;

    /** The system family has the revision history's values. */
    private static final List<ColumnFamily> FAMILIES_WITH_VALUES = List.of(ColumnFamily.SYSTEM, ColumnFamily.DATA);

    private final RocksDatabase database;
    private boolean automatic = true;

    TableCompactionController(RocksDatabase database) {
        this.database = database;
    }

    long tableBytes() throws RocksDBException {
        return database.rocks().getAggregatedLongProperty("rocksdb.live-sst-files-size");
    }

    long unflushedTombstones() throws RocksDBException {
        return database.rocks().getLongProperty(data(), "rocksdb.num-deletes-active-mem-table");
    }

    /** Flushes all column families together, so that the header on disk always matches the keys. */
    void flush() throws RocksDBException {
        try (FlushOptions options = new FlushOptions()) {
            database.rocks()
                    .flush(
                            options,
                            Stream.of(ColumnFamily.values())
                                    .map(database::handle)
                                    .toList());
        }
    }

    void setAutomatic(boolean enabled) throws RocksDBException {
        if (enabled != automatic) {
            // RocksDB applies the option even if it cannot write its OPTIONS file.
            automatic = enabled;
            database.rocks()
                    .setOptions(
                            data(),
                            MutableColumnFamilyOptions.builder()
                                    .setDisableAutoCompactions(!enabled)
                                    .build());
        }
    }

    /**
     * Merges all levels into the last one. RocksDB does that in steps, and keeps the finished steps if it is canceled.
     *
     * @param rewriteAll whether to also rewrite the tables of the last level that no newer table overlaps
     * @return false if {@code cancel} became true first
     */
    boolean compact(boolean rewriteAll, BooleanSupplier cancel) throws RocksDBException {
        try (CompactRangeOptions options = new CompactRangeOptions().setCanceled(false)) {
            options.setBottommostLevelCompaction(
                    rewriteAll ? BottommostLevelCompaction.kForceOptimized : BottommostLevelCompaction.kSkip);
            AtomicBoolean finished = new AtomicBoolean();
            CompletableFuture<Void> watcher = CompletableFuture.runAsync(
                    () -> {
                        while (!finished.get() && !cancel.getAsBoolean()) {
                            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SPACE_CHECK_MILLIS));
                        }
                        options.setCanceled(true);
                    },
                    task -> DaemonThreads.start("raftkv-compaction-watch", task));
            try {
                for (ColumnFamily family : FAMILIES_WITH_VALUES) {
                    database.rocks().compactRange(database.handle(family), null, null, options);
                }
                return true;
            } catch (RocksDBException e) {
                if (options.canceled()) {
                    return false;
                }
                throw e;
            } finally {
                finished.set(true);
                watcher.join();
            }
        }
    }

    boolean isCompacting() throws RocksDBException {
        return database.rocks().getLongProperty("rocksdb.num-running-compactions") > 0;
    }

    /**
     * Lists the live tables that cannot hold two versions of a value. RocksDB resets an entry's sequence number once it
     * has dropped all older versions.
     */
    List<Path> singleVersionTables() {
        return database.rocks().getLiveFilesMetaData().stream()
                .filter(table -> table.largestSeqno() == 0
                        || FAMILIES_WITH_VALUES.stream()
                                .noneMatch(family -> Arrays.equals(family.familyName(), table.columnFamilyName())))
                .map(table -> Path.of(table.path(), table.fileName()))
                .toList();
    }

    private ColumnFamilyHandle data() {
        return database.handle(ColumnFamily.DATA);
    }
}
