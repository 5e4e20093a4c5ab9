package io.raftkv.rocks;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.KeyVisitor;
import io.raftkv.statemachine.ScanVisitor;
import io.raftkv.statemachine.StoredValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** Reads a RocksDB database, either at a snapshot or at its latest state. */
final class RocksReadView implements KeySpaceView {
    private final RocksDatabase database;
    private final Snapshot snapshot;
    private final Runnable afterClose;
    private final ReadOptions pointOptions;
    private final StateHeader header;

    /**
     * Creates a view.
     *
     * @param snapshot {@code null} for the latest state
     */
    RocksReadView(RocksDatabase database, Snapshot snapshot, Runnable afterClose) {
        this.database = database;
        this.snapshot = snapshot;
        this.afterClose = afterClose;
        this.pointOptions = options();
        this.header = StateEncoding.decodeHeader(get(ColumnFamily.META, StateEncoding.headerKey()));
    }

    @Override
    public StoredValue get(KeyNamespace keyNamespace, Bytes key) {
        byte[] bytes = get(ColumnFamily.of(keyNamespace), key.unsafeArray());
        return bytes == null ? null : StoredValue.decode(bytes);
    }

    /** Returns the header as of this view's creation. */
    @Override
    public StateHeader header() {
        return header;
    }

    @Override
    public Bytes local(String name) {
        byte[] bytes = get(ColumnFamily.META, StateEncoding.localKey(name));
        return bytes == null ? null : Bytes.wrap(bytes);
    }

    @Override
    public void scan(KeyNamespace keyNamespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        iterate(keyNamespace, range, iterator -> visit(iterator, reverse, visitor));
    }

    @Override
    public void scanKeys(KeyNamespace keyNamespace, KeyRange range, KeyVisitor visitor) {
        iterate(keyNamespace, range, iterator -> {
            Optional<Bytes> next = Optional.of(range.start());
            iterator.seekToFirst();
            while (next.isPresent() && iterator.isValid()) {
                Bytes key = Bytes.wrap(iterator.key());
                if (key.compareTo(next.get()) < 0) {
                    iterator.seek(next.get().unsafeArray());
                } else {
                    next = visitor.visit(key);
                    iterator.next();
                }
            }
        });
    }

    /** Copies neither keys nor values out of RocksDB. */
    @Override
    public long count(KeyRange range) {
        long[] count = {0};
        if (!range.isEmpty()) {
            iterate(KeyNamespace.DATA, range, iterator -> {
                for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
                    count[0]++;
                }
            });
        }
        return count[0];
    }

    /** Copies only each value's revision out of RocksDB. */
    @Override
    public long maxRevision(KeyNamespace keyNamespace, KeyRange range) {
        long[] max = {0};
        byte[] revision = new byte[Long.BYTES];
        ByteBuffer buffer = ByteBuffer.wrap(revision);
        iterate(keyNamespace, range, iterator -> {
            for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
                if (iterator.value(revision) < revision.length) {
                    throw new KeySpaceException("a stored value has no revision", null);
                }
                max[0] = Math.max(max[0], StoredValue.decodeRevision(buffer));
            }
        });
        return max[0];
    }

    private void iterate(KeyNamespace keyNamespace, KeyRange range, Consumer<RocksIterator> loop) {
        // Set iterator bounds, or RocksDB would skip over all tombstones beyond the range before reporting its end.
        try (ReadOptions options = options();
                Slice upper = range.end() == null ? null : new Slice(range.end().unsafeArray());
                Slice lower = new Slice(range.start().unsafeArray())) {
            options.setIterateLowerBound(lower);
            options.setFillCache(database.scansCached());
            if (upper != null) {
                options.setIterateUpperBound(upper);
            }
            try (RocksIterator iterator =
                    database.rocks().newIterator(database.handle(ColumnFamily.of(keyNamespace)), options)) {
                loop.accept(iterator);
                // isValid() does not distinguish a corrupt block from the end of the range.
                iterator.status();
            }
        } catch (RocksDBException e) {
            throw new KeySpaceException("scan failed: " + e.getMessage(), e);
        }
    }

    /** Uses the indexes of the current table files, regardless of this view's snapshot. */
    @Override
    public long estimateDiskBytes(KeyRange range) {
        byte[] start = range.start().unsafeArray();
        // RocksDB needs an upper bound. This one omits only keys that begin with a run of 0xff bytes.
        byte[] nearlyLast = new byte[start.length + 1];
        Arrays.fill(nearlyLast, (byte) 0xff);
        try (Slice lower = new Slice(start);
                Slice upper =
                        new Slice(range.end() == null ? nearlyLast : range.end().unsafeArray())) {
            return database.rocks()
                    .getApproximateSizes(
                            database.handle(ColumnFamily.DATA),
                            List.of(new Range(lower, upper)),
                            SizeApproximationFlag.INCLUDE_FILES)[0];
        }
    }

    /** Splits the key space according to the current table files, regardless of this view's snapshot. */
    @Override
    public List<KeyRange> splitRanges(int count) {
        return KeyRangeSplitter.split(database.rocks().getLiveFilesMetaData(), count);
    }

    private static void visit(RocksIterator iterator, boolean reverse, ScanVisitor visitor) {
        if (reverse) {
            iterator.seekToLast();
        } else {
            iterator.seekToFirst();
        }
        while (iterator.isValid()) {
            if (!visitor.visit(Bytes.wrap(iterator.key()), StoredValue.decode(iterator.value()))) {
                return;
            }
            if (reverse) {
                iterator.prev();
            } else {
                iterator.next();
            }
        }
    }

    private byte[] get(ColumnFamily family, byte[] key) {
        try {
            return database.rocks().get(database.handle(family), pointOptions, key);
        } catch (RocksDBException e) {
            throw new KeySpaceException("read failed: " + e.getMessage(), e);
        }
    }

    private ReadOptions options() {
        ReadOptions options = new ReadOptions();
        return snapshot == null ? options : options.setSnapshot(snapshot);
    }

    @Override
    public void close() {
        pointOptions.close();
        if (snapshot != null) {
            database.rocks().releaseSnapshot(snapshot);
        }
        afterClose.run();
    }
}
