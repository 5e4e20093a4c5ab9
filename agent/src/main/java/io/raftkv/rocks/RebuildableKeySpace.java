package io.raftkv.rocks;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.ScanVisitor;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.util.Check;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key space in {@code state/}, which is deleted and rebuilt from a snapshot at each start (see
 * agent/docs/adr/0003). Another snapshot can replace it while it is being read.
 *
 * <p>Each replacement starts a new generation in its own directory. A reader finishes in the generation in which it
 * started, and the files are deleted after the last reader, so no reader sees a closed database. Nothing is fsynced.
 * Only the apply thread may call {@link #commit} and {@link #replace}.
 */
public final class RebuildableKeySpace implements CheckpointableKeySpace {
    private static final Logger LOG = LoggerFactory.getLogger(RebuildableKeySpace.class);

    /** Allows for the RocksDB manifest, the snapshot manifest and concurrent WAL growth. */
    private static final long FLUSH_MARGIN_BYTES = 2 << 20;

    /** A scan skips this many in a few milliseconds. */
    private static final long UNFLUSHED_TOMBSTONES_MAX = 10_000;

    private final Disk disk;
    private final Path directory;
    private final RocksOptions options;
    private final Set<Object> openViews = ConcurrentHashMap.newKeySet();
    private final AtomicInteger generations = new AtomicInteger();
    private volatile RefCountedKeySpace current;
    private volatile boolean closed;

    private RebuildableKeySpace(Disk disk, Path directory, RocksOptions options) {
        this.disk = disk;
        this.directory = directory;
        this.options = options;
    }

    /**
     * Deletes the content of {@code directory} and starts with an empty state.
     *
     * @throws KeySpaceException if RocksDB cannot open it
     */
    public static RebuildableKeySpace empty(Disk disk, Path directory, RocksOptions options) throws IOException {
        return of(disk, directory, options, new CheckpointFiles(directory, List.of()));
    }

    /**
     * Deletes the content of {@code directory} and starts from a snapshot, whose files are never modified.
     *
     * @throws KeySpaceException if the snapshot does not contain a complete key space
     */
    public static RebuildableKeySpace of(Disk disk, Path directory, RocksOptions options, CheckpointFiles snapshot)
            throws IOException {
        disk.deleteTree(directory);
        disk.createDirectories(directory);
        RebuildableKeySpace state = new RebuildableKeySpace(disk, directory, options);
        state.current = state.generation(snapshot);
        return state;
    }

    @Override
    public void replace(CheckpointFiles snapshot) throws IOException {
        RefCountedKeySpace next = generation(snapshot);
        RefCountedKeySpace previous = current;
        current = next;
        previous.release();
        LOG.info(
                "state replaced index={} from={}",
                next.keySpace().header().applied().index(),
                snapshot.directory());
    }

    @Override
    public KeySpaceView openCheckpoint(Path target) {
        return RocksKeySpace.openReadOnly(target);
    }

    @Override
    public void checkpoint(Path target) throws IOException {
        RefCountedKeySpace generation = retainCurrent();
        try {
            requireDiskSpace(generation.keySpace().unflushedBytes());
            generation.keySpace().checkpoint(target);
        } finally {
            generation.release();
        }
    }

    @Override
    public StoredValue get(KeyNamespace keyNamespace, Bytes key) {
        return read(keySpace -> keySpace.get(keyNamespace, key));
    }

    @Override
    public Map<Bytes, Optional<StoredValue>> prefetch(List<Bytes> keys, long bytesMax) {
        return new ParallelReader(this, bytesMax).read(keys);
    }

    @Override
    public StateHeader header() {
        return read(RocksKeySpace::header);
    }

    @Override
    public Bytes local(String name) {
        return read(keySpace -> keySpace.local(name));
    }

    @Override
    public void scan(KeyNamespace keyNamespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        read(keySpace -> {
            keySpace.scan(keyNamespace, range, reverse, visitor);
            return null;
        });
    }

    @Override
    public void commit(ChangeSet changeSet, StateHeader header) {
        read(keySpace -> {
            keySpace.commit(changeSet, header);
            return null;
        });
    }

    @Override
    public KeySpaceView view() {
        RefCountedKeySpace generation = retainCurrent();
        Object view = new Object();
        openViews.add(view);
        Runnable release = () -> {
            generation.release();
            openViews.remove(view);
        };
        try {
            return generation.keySpace().view(release);
        } catch (RuntimeException e) {
            release.run();
            throw e;
        }
    }

    /** Returns a check of whether the views that are open now have been closed. Compaction keeps what they can read. */
    public BooleanSupplier trackOpenViews() {
        List<Object> tracked = List.copyOf(openViews);
        return () -> tracked.stream().noneMatch(openViews::contains);
    }

    /** Returns a number that changes when a snapshot replaces the state. */
    public int generationCount() {
        return generations.get();
    }

    public Path directory() {
        return directory;
    }

    /** Lists the table files on disk, including obsolete tables that a scan is still reading. */
    public List<Path> tableFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path generation : disk.list(directory)) {
            files.addAll(disk.list(generation));
        }
        return files.stream().filter(file -> file.toString().endsWith(".sst")).toList();
    }

    /** Returns whether any of the tables from before a complete {@link #compact} may still hold a deleted value. */
    public boolean retainsDeletedValuesIn(List<Path> oldTables) throws IOException {
        Set<Path> suspect = new HashSet<>(oldTables);
        maintain(keySpace -> keySpace.compaction().singleVersionTables()).forEach(suspect::remove);
        return tableFiles().stream().anyMatch(suspect::contains);
    }

    public boolean isCompacting() throws IOException {
        return maintain(keySpace -> keySpace.compaction().isCompacting());
    }

    /** Returns whether {@link #compact} has the disk space to rewrite even the tables that no newer table overlaps. */
    public boolean canRewriteAllTables() throws IOException {
        return tableBytes() < disk.usableBytes(directory) / 2;
    }

    /** Closes the database once active readers have finished. The directory remains until the next start. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            current.release();
        }
    }

    /** Returns the size of the table files, which includes deleted values until they are compacted. */
    public long tableBytes() throws IOException {
        return maintain(keySpace -> keySpace.compaction().tableBytes());
    }

    /** Turns RocksDB's background compaction on or off. */
    public void setAutomaticCompaction(boolean enabled) throws IOException {
        maintain(keySpace -> {
            keySpace.compaction().setAutomatic(enabled);
            return null;
        });
    }

    /** Flushes the memtable if it has many tombstones, so that RocksDB can compact them away. */
    public void flushTombstones() throws IOException {
        maintain(keySpace -> {
            if (keySpace.compaction().unflushedTombstones() >= UNFLUSHED_TOMBSTONES_MAX) {
                flush(keySpace);
            }
            return null;
        });
    }

    /**
     * Removes deleted and overwritten values from the tables. Snapshots keep the old tables on disk, so this uses space
     * at first, and stops when a quarter of the free space is left.
     *
     * @return false if it stopped early; a later call continues from there
     */
    public boolean compact() throws IOException {
        return maintain(keySpace -> {
            flush(keySpace);
            long free = disk.usableBytes(directory);
            return keySpace.compaction().compact(canRewriteAllTables(), () -> closed || !hasFreeSpace(free / 4));
        });
    }

    private void flush(RocksKeySpace keySpace) throws IOException, RocksDBException {
        requireDiskSpace(keySpace.unflushedBytes());
        keySpace.compaction().flush();
    }

    private boolean hasFreeSpace(long bytes) {
        try {
            return disk.usableBytes(directory) >= bytes;
        } catch (IOException unknown) {
            return false;
        }
    }

    private interface Maintenance<T> {
        T run(RocksKeySpace keySpace) throws IOException, RocksDBException;
    }

    private <T> T maintain(Maintenance<T> maintenance) throws IOException {
        RefCountedKeySpace generation = retainCurrent();
        try {
            return maintenance.run(generation.keySpace());
        } catch (RocksDBException e) {
            throw new IOException("RocksDB failed in " + directory + ": " + e.getMessage(), e);
        } finally {
            generation.release();
        }
    }

    private <T> T read(Function<RocksKeySpace, T> reader) {
        RefCountedKeySpace generation = retainCurrent();
        try {
            return reader.apply(generation.keySpace());
        } finally {
            generation.release();
        }
    }

    /**
     * Checks that a flush fits on disk. After a flush runs out of space, RocksDB rejects all writes and the node would
     * exit.
     */
    private void requireDiskSpace(long unflushedBytes) throws IOException {
        long needed = unflushedBytes + FLUSH_MARGIN_BYTES;
        long free = disk.usableBytes(directory);
        if (free < needed) {
            throw new KeySpaceException(
                    "the data disk has " + free + " bytes free, but a snapshot may need " + needed
                            + ". Free disk space, then try again",
                    null,
                    true);
        }
    }

    private RefCountedKeySpace retainCurrent() {
        RefCountedKeySpace candidate = current;
        while (!candidate.retain()) {
            // The generation was replaced or closed before it could be retained.
            Check.state(!closed, "the state is closed");
            candidate = current;
        }
        return candidate;
    }

    private RefCountedKeySpace generation(CheckpointFiles snapshot) throws IOException {
        Path target = directory.resolve("generation-" + generations.incrementAndGet());
        disk.createDirectories(target);
        snapshot.transfer(disk, target);
        return new RefCountedKeySpace(RocksKeySpace.open(target, options), () -> discard(target));
    }

    private void discard(Path generation) {
        if (closed) {
            return;
        }
        try {
            disk.deleteTree(generation);
        } catch (IOException e) {
            // This only costs disk space until the next start.
            LOG.warn("cannot delete old state path={} reason={}", generation, e.toString());
        }
    }
}
