package io.raftkv.rocks;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.KeySpace;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.ScanVisitor;
import io.raftkv.statemachine.StoredValue;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A key space stored in one RocksDB directory. Closing it while readers are active crashes the process;
 * {@link RebuildableKeySpace} prevents this.
 */
public final class RocksKeySpace implements KeySpace {
    // Reading a checkpoint needs hardly any memory.
    private static final RocksOptions READ_ONLY_OPTIONS =
            RocksOptions.ofBudget(16 << 20).withoutCachedScans();

    private final RocksDatabase database;
    private final RocksReadView latestView;
    private final TableCompactionController compaction;
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
    private volatile StateHeader header;

    private RocksKeySpace(RocksDatabase database) {
        this.database = database;
        this.compaction = new TableCompactionController(database);
        this.latestView = new RocksReadView(database, null, () -> {});
        this.header = latestView.header();
    }

    /**
     * Opens the key space, creating it if the directory is empty. RocksDB takes ownership of the directory.
     *
     * @throws KeySpaceException if the files are damaged or locked by another process
     */
    public static RocksKeySpace open(Path directory, RocksOptions options) {
        return new RocksKeySpace(RocksDatabase.open(directory, options, false));
    }

    /**
     * Opens a checkpoint without writing to its directory.
     *
     * @throws KeySpaceException if the directory does not contain a complete key space
     */
    public static KeySpaceView openReadOnly(Path directory) {
        RocksDatabase database = RocksDatabase.open(directory, READ_ONLY_OPTIONS, true);
        try {
            return new RocksReadView(database, null, database::close);
        } catch (KeySpaceException e) {
            database.close();
            throw e;
        }
    }

    @Override
    public StoredValue get(KeyNamespace keyNamespace, Bytes key) {
        return latestView.get(keyNamespace, key);
    }

    @Override
    public StateHeader header() {
        return header;
    }

    @Override
    public Bytes local(String name) {
        return latestView.local(name);
    }

    @Override
    public void scan(KeyNamespace keyNamespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        latestView.scan(keyNamespace, range, reverse, visitor);
    }

    @Override
    public List<KeyRange> splitRanges(int count) {
        return latestView.splitRanges(count);
    }

    @Override
    public void commit(ChangeSet changeSet, StateHeader next) {
        try (WriteBatch batch = new WriteBatch()) {
            fill(batch, changeSet, next);
            database.rocks().write(writeOptions, batch);
        } catch (RocksDBException e) {
            throw new KeySpaceException("commit failed: " + e.getMessage(), e);
        }
        header = next;
    }

    private void fill(WriteBatch batch, ChangeSet changeSet, StateHeader next) throws RocksDBException {
        for (var change : changeSet.entries()) {
            var family = database.handle(ColumnFamily.of(change.getKey().space()));
            byte[] key = change.getKey().key().unsafeArray();
            if (change.getValue() == null) {
                batch.delete(family, key);
            } else {
                batch.put(family, key, change.getValue().encode());
            }
        }
        var meta = database.handle(ColumnFamily.META);
        for (var local : changeSet.localEntries()) {
            batch.put(
                    meta,
                    StateEncoding.localKey(local.getKey()),
                    local.getValue().unsafeArray());
        }
        batch.put(meta, StateEncoding.headerKey(), StateEncoding.encode(next));
    }

    @Override
    public KeySpaceView view() {
        return view(() -> {});
    }

    KeySpaceView view(Runnable afterClose) {
        return new RocksReadView(database, database.rocks().getSnapshot(), afterClose);
    }

    TableCompactionController compaction() {
        return compaction;
    }

    /** Returns the size of the memtables, which a checkpoint must flush first. */
    long unflushedBytes() {
        try {
            return database.rocks().getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
        } catch (RocksDBException e) {
            throw new KeySpaceException("cannot measure the recent writes: " + e.getMessage(), e);
        }
    }

    /**
     * Creates a consistent copy of the state, using hard links where possible and without an fsync. Commits continue
     * meanwhile, so the copy may be newer than an earlier {@link #header}; rely only on the copy's own header.
     *
     * @param target a path that does not exist, in an existing directory on the same file system
     */
    public void checkpoint(Path target) {
        try (Checkpoint checkpoint = Checkpoint.create(database.rocks())) {
            checkpoint.createCheckpoint(target.toString());
        } catch (RocksDBException e) {
            boolean outOfSpace = RocksDatabase.isOutOfSpace(e);
            throw new KeySpaceException("checkpoint into " + target + " failed: " + e.getMessage(), e, outOfSpace);
        }
    }

    @Override
    public void close() {
        latestView.close();
        writeOptions.close();
        database.close();
    }
}
