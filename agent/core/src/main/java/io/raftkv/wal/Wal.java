package io.raftkv.wal;

import io.raftkv.disk.Disk;
import io.raftkv.util.Check;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open write-ahead log, obtained from {@link WalRecovery}.
 *
 * <p>Mutations ({@link #append}, the truncations, {@link #reset} and {@link #close}) are serialized. Reads run
 * concurrently and see an entry once it is durable. After a failed write or fsync, every call that needs the disk
 * throws {@code WalClosedException}, but in-memory positions remain readable.
 */
public final class Wal implements Closeable {
    /** The segment format version. See {@code agent/docs/formats/wal.md}. */
    public static final int FORMAT_VERSION = SegmentHeader.FORMAT_VERSION;

    private static final Logger LOG = LoggerFactory.getLogger(Wal.class);

    private final Disk disk;
    private final Path directory;
    private final WalOptions options;
    private final WalListener listener;
    private final WalIndex index;
    private final SegmentPreallocator preallocator;
    private final RecordBuffer buffer = new RecordBuffer();
    /** Serializes mutations and guards the fields below. */
    private final ReentrantLock writeLock = new ReentrantLock();
    /** Signaled after each change on disk, and when the log is closed. */
    private final Condition changed = writeLock.newCondition();

    private SegmentWriter writer;
    private boolean rollBeforeAppend;
    /** The highest index passed to {@link #truncatePrefix}. Holds may still retain earlier entries. */
    private volatile long requestedFirstIndex;

    private volatile WalClosedException closed;

    /** Set if the log rolled over from a segment that had been deleted externally. */
    private volatile boolean lostSegment;

    /**
     * Opens the log for appending.
     *
     * @param background preallocates spare segments, one at a time
     */
    Wal(Disk disk, Path directory, WalOptions options, WalListener listener, WalIndex index, Executor background)
            throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.options = options;
        this.listener = listener;
        this.index = index;
        this.preallocator = new SegmentPreallocator(disk, directory, options.segmentSizeBytes(), background);
        this.writer = SegmentWriter.open(disk, index.active().file());
        this.rollBeforeAppend = index.active().header().epoch() != options.epoch();
    }

    /** Returns the first entry's index, or {@code lastIndex() + 1} if the log is empty. */
    public long firstIndex() {
        return index.firstIndex();
    }

    /** Returns the last entry's index, or {@code firstIndex() - 1} if the log is empty. */
    public long lastIndex() {
        return index.lastIndex();
    }

    /** Returns an entry's term from memory, or 0 if the index is outside the log. */
    public long termAt(long entryIndex) {
        return index.termAt(entryIndex);
    }

    /**
     * Returns the last entry's term or, if the log is empty, the preceding entry's term. Returns 0 if it is unknown.
     */
    public long lastTerm() {
        return index.lastTerm();
    }

    /**
     * Appends entries to a single segment with one write and one fsync.
     *
     * @param entries contiguous entries starting at {@code lastIndex() + 1}, with nondecreasing terms and payloads of
     *     at most 256 MiB each and 1 GiB in total
     * @return the last index, which is durable locally but not necessarily committed
     * @throws IOException if the write or fsync fails; the log is then permanently closed and the node must stop
     */
    public long append(List<WalEntry> entries) throws IOException {
        writeLock.lock();
        try {
            requireOpen();
            index.requireAppendable(entries);
            if (!entries.isEmpty()) {
                runOrClose("append", () -> appendOnDisk(entries));
            }
            return index.lastIndex();
        } finally {
            writeLock.unlock();
        }
    }

    private void appendOnDisk(List<WalEntry> entries) throws IOException {
        int bytes = (int) RecordBuffer.encodedBytes(entries);
        if (rollBeforeAppend || isFullFor(bytes)) {
            roll();
        }
        Segment active = index.active();
        ByteBuffer records = buffer.encode(entries, bytes, active.seed(), active.endOffset());
        writer.write(records, active.endOffset(), options.segmentSizeBytes());
        long started = System.nanoTime();
        writer.fsync();
        long fsyncNanos = System.nanoTime() - started;
        index.publishAppended(entries, writer.allocatedBytes());
        listener.appended(entries.size(), bytes, fsyncNanos);
        if (active.endOffset() > options.segmentSizeBytes() / 2) {
            preallocator.request();
        }
    }

    /**
     * Makes the next append start a new segment, so that the current one can be deleted after a snapshot.
     *
     * @return the last index of the current segment
     */
    public long endSegment() {
        writeLock.lock();
        try {
            rollBeforeAppend |= index.lastIndex() >= index.active().firstIndex();
            return index.lastIndex();
        } finally {
            writeLock.unlock();
        }
    }

    private boolean isFullFor(int bytes) {
        Segment active = index.active();
        boolean holdsEntries = active.lastIndex() >= active.firstIndex();
        return holdsEntries && active.endOffset() + bytes > options.segmentSizeBytes();
    }

    /** Starts a new segment, making it durable before the previous segment's seal refers to it. */
    private void roll() throws IOException {
        Segment last = index.active();
        long nextIndex = index.lastIndex() + 1;
        SegmentHeader header = header(false, nextIndex, index.lastTerm());
        SegmentWriter next = SegmentWriter.create(disk, directory, header, preallocator.take());
        if (disk.exists(last.file())) {
            ByteBuffer seal = RecordHeader.encodeSeal(last.seed(), last.endOffset(), index.lastTerm(), nextIndex);
            writer.write(seal, last.endOffset(), 0);
            writer.fsync();
        } else {
            lostSegment = true;
        }
        writer.close();
        index.updateSize(last, writer.allocatedBytes());
        index.addSegment(segment(next, header));
        switchTo(next);
    }

    private SegmentHeader header(boolean startsOver, long firstIndex, long termBefore) {
        long sequence = index.active().header().sequence() + 1;
        return new SegmentHeader(startsOver, options.clusterId(), options.epoch(), sequence, firstIndex, termBefore);
    }

    private Segment segment(SegmentWriter created, SegmentHeader header) throws IOException {
        Segment segment = new Segment(created.path(), header, disk.openForReading(created.path()));
        segment.readSize();
        return segment;
    }

    private void switchTo(SegmentWriter next) {
        writer = next;
        rollBeforeAppend = false;
        LOG.info("wal segment created path={} firstIndex={}", next.path(), index.lastIndex() + 1);
    }

    /**
     * Returns an entry, or {@code null} outside {@code [firstIndex, lastIndex]}.
     *
     * @throws WalCorruptException if the record on disk is corrupt
     */
    public WalEntry read(long entryIndex) throws IOException {
        RecordLocation failedAt = null;
        while (true) {
            requireOpen();
            WalEntry recent = index.recent(entryIndex);
            if (recent != null) {
                return recent;
            }
            RecordLocation location = index.locate(entryIndex);
            if (location == null) {
                return null;
            }
            try {
                return location.segment().read(entryIndex, location.offset(), location.recordBytes());
            } catch (IOException e) {
                // The segment may have been dropped since the lookup, so retry before reporting the failure.
                if (location.equals(failedAt)) {
                    listener.readFailed(e);
                    throw e;
                }
                failedAt = location;
            }
        }
    }

    /**
     * Waits until an entry is durable locally, which may be after other members have committed it.
     *
     * @return {@code false} if the timeout elapses or the log is closed before it reaches the index
     */
    public boolean awaitDurable(long entryIndex, Duration timeout) throws InterruptedException {
        long remainingNanos = timeout.toNanos();
        writeLock.lockInterruptibly();
        try {
            while (index.lastIndex() < entryIndex && closed == null && remainingNanos > 0) {
                remainingNanos = changed.awaitNanos(remainingNanos);
            }
            return index.lastIndex() >= entryIndex;
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Deletes whole segments below {@code firstIndexKept} that no hold needs, so {@link #firstIndex} may remain lower.
     * An index beyond the end of the log has the effect of {@link #reset}, and becomes the next entry's index.
     */
    public void truncatePrefix(long firstIndexKept) throws IOException {
        writeLock.lock();
        try {
            requireOpen();
            if (firstIndexKept > index.lastIndex() + 1) {
                runOrClose("reset", () -> resetOnDisk(firstIndexKept));
            } else {
                requestedFirstIndex = Math.max(requestedFirstIndex, firstIndexKept);
                runOrClose("truncate prefix", () -> compact(index.dropPrefix(firstIndexKept)));
            }
        } finally {
            writeLock.unlock();
        }
    }

    private void compact(List<Segment> obsolete) throws IOException {
        long startNanos = System.nanoTime();
        try {
            delete(obsolete);
        } catch (IOException e) {
            listener.compactionFailed();
            throw e;
        }
        long bytes = obsolete.stream().mapToLong(Segment::sizeBytes).sum();
        if (bytes > 0) {
            LOG.info(
                    "compaction: log truncated segments={} bytes={} first_index={}",
                    obsolete.size(),
                    bytes,
                    firstIndex());
            listener.compacted(bytes, System.nanoTime() - startNanos);
        }
    }

    /** Deletes segments in order with a directory fsync after each, so that a power loss never leaves a gap. */
    private void delete(List<Segment> dropped) throws IOException {
        for (Segment segment : dropped) {
            segment.closeReader();
            if (disk.exists(segment.file())) {
                disk.delete(segment.file());
                disk.syncDirectory(directory);
            }
        }
    }

    /**
     * Durably removes all entries above {@code lastIndexKept}, newest segment first.
     *
     * @param lastIndexKept at least {@code firstIndex() - 1}
     */
    public void truncateSuffix(long lastIndexKept) throws IOException {
        writeLock.lock();
        try {
            requireOpen();
            Check.argument(lastIndexKept >= firstIndex() - 1, "%s is before the log", lastIndexKept);
            if (lastIndexKept < index.lastIndex()) {
                LOG.info("wal suffix dropped lastIndexKept={} lastIndex={}", lastIndexKept, index.lastIndex());
                runOrClose("truncate suffix", () -> dropSuffix(lastIndexKept));
            }
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Removes each segment's seal before deleting its successor, so that a crash in between does not look like a lost
     * file. The file is truncated because that is atomic, whereas zeros could reach the disk in any order and leave a
     * hole between valid records. The next append starts a new segment.
     */
    private void dropSuffix(long lastIndexKept) throws IOException {
        List<Segment> dropped = index.dropSuffix(lastIndexKept);
        for (int at = 0; at < dropped.size(); at++) {
            truncateToEntries(at + 1 < dropped.size() ? dropped.get(at + 1) : index.active());
            delete(List.of(dropped.get(at)));
        }
        index.truncateActive();
        truncateToEntries(index.active());
        rollBeforeAppend = true;
    }

    /**
     * Truncates a segment after its last entry and leaves the writer on it. An unlinked segment is skipped, because
     * recovery will never read it.
     */
    private void truncateToEntries(Segment segment) throws IOException {
        writer.close();
        if (disk.exists(segment.file())) {
            writer = SegmentWriter.open(disk, segment.file());
            writer.truncate(segment.endOffset());
            index.updateSize(segment, writer.allocatedBytes());
        }
    }

    /**
     * Empties the log so that the next entry has {@code nextIndex}, after a snapshot from a leader that is ahead. A
     * crash leaves either the entire old log or the empty log. Holds are ignored, because their entries are no longer
     * part of the log.
     */
    public void reset(long nextIndex) throws IOException {
        writeLock.lock();
        try {
            requireOpen();
            Check.argument(nextIndex >= 1, "index starts at 1: %s", nextIndex);
            runOrClose("reset", () -> resetOnDisk(nextIndex));
        } finally {
            writeLock.unlock();
        }
    }

    /** Creates a segment that marks the older segments as obsolete, and only then deletes them. */
    private void resetOnDisk(long nextIndex) throws IOException {
        LOG.info("wal reset nextIndex={} lastIndex={}", nextIndex, index.lastIndex());
        SegmentHeader header = header(true, nextIndex, 0);
        SegmentWriter next = SegmentWriter.create(disk, directory, header, preallocator.take());
        writer.close();
        requestedFirstIndex = 0;
        List<Segment> obsolete = index.reset(segment(next, header));
        switchTo(next);
        compact(obsolete);
    }

    /**
     * Retains all entries from {@code firstIndex} onward for a backup in progress. Closing the hold deletes the
     * segments that {@link #truncatePrefix} skipped because of it.
     */
    public LogHold hold(long firstIndex) {
        return new LogHold(index, firstIndex, () -> requestedFirstIndex, this::deleteOldestReleased);
    }

    /** Deletes the oldest segment that only a released hold had retained, and returns whether there was one. */
    private boolean deleteOldestReleased() {
        writeLock.lock();
        try {
            if (closed != null) {
                return false;
            }
            List<Segment> dropped = index.dropPrefix(requestedFirstIndex, 1);
            runOrClose("truncate prefix", () -> compact(dropped));
            return !dropped.isEmpty();
        } catch (IOException e) {
            // The hold's owner is unaffected. The log is now closed, and the next append reports the failure.
            LOG.error("cannot delete old wal segments path={}", directory, e);
            return false;
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Returns whether a restart would find the end of this log. If the segments are deleted externally, the log
     * continues with its open files, because they may be the last copy.
     */
    public boolean isPresentOnDisk() throws IOException {
        List<SegmentInfo> infos = segments();
        return !lostSegment && disk.exists(infos.get(infos.size() - 1).file());
    }

    public List<SegmentInfo> segments() {
        return index.segmentInfos();
    }

    /** Returns the size of all segments, including preallocated space but excluding the spare. */
    public long sizeBytes() {
        return index.sizeBytes();
    }

    /** Returns the size of the segments that {@link #truncatePrefix} may delete, which excludes the active segment. */
    public long deletableBytes() {
        List<SegmentInfo> infos = segments();
        return infos.stream()
                .limit(infos.size() - 1L)
                .mapToLong(SegmentInfo::sizeBytes)
                .sum();
    }

    /** Returns the size of the finished segments that have entries after {@code entryIndex}. */
    public long bytesAfter(long entryIndex) {
        return index.bytesBetween(entryIndex + 1, Long.MAX_VALUE);
    }

    /** Returns the size of the records after {@code entryIndex}, up to and including {@code lastIndex}. */
    public long recordBytes(long entryIndex, long lastIndex) {
        return index.recordBytes(entryIndex + 1, lastIndex + 1);
    }

    private void requireOpen() throws WalClosedException {
        if (closed != null) {
            throw new WalClosedException(closed.getMessage(), closed.getCause());
        }
    }

    private void runOrClose(String operation, DiskChange change) throws IOException {
        try {
            change.run();
        } catch (IOException | RuntimeException e) {
            String message = directory + ": " + operation + " failed; the log stays closed until the node is restarted";
            closed = new WalClosedException(message, e);
            listener.failed(operation, e);
            throw closed;
        } finally {
            changed.signalAll();
        }
    }

    /** Releases the files. All appended entries are already durable. */
    @Override
    public void close() throws IOException {
        writeLock.lock();
        try {
            if (closed == null) {
                closed = new WalClosedException(directory + ": the log is closed", null);
                changed.signalAll();
            }
            preallocator.close();
            writer.close();
            for (Segment segment : index.all()) {
                segment.closeReader();
            }
        } finally {
            writeLock.unlock();
        }
    }

    private interface DiskChange {
        void run() throws IOException;
    }

    /**
     * Signals that the log was closed, either explicitly or by a failed write or fsync. After a failure the disk's
     * content is unknown, so the log is not repaired in place. The node stops, and recovery validates the log at the
     * next start.
     */
    public static final class WalClosedException extends IOException {
        private static final long serialVersionUID = 1L;

        WalClosedException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
