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
 * The open log; obtained from {@link WalRecovery} only.
 *
 * <p>What changes the log ({@link #append}, the truncations, {@link #reset}, {@link #close}) runs one call at a time;
 * reads run beside it and see an entry once it is durable. After a failed write or force every later call that needs
 * the disk throws {@code WalClosedException}; the positions in memory stay readable.
 */
public final class Wal implements Closeable {
    /** Of the segments, see {@code agent/docs/formats/wal.md}. */
    public static final int FORMAT_VERSION = SegmentHeader.FORMAT_VERSION;

    private static final Logger LOG = LoggerFactory.getLogger(Wal.class);

    private final Disk disk;
    private final Path directory;
    private final WalOptions options;
    private final WalListener listener;
    private final WalIndex index;
    private final SegmentPreallocator preallocator;
    private final RecordBuffer buffer = new RecordBuffer();
    /** One change at a time; guards the fields below. */
    private final ReentrantLock writeLock = new ReentrantLock();
    /** After every change on disk, and when the log is closed. */
    private final Condition changed = writeLock.newCondition();

    private SegmentWriter writer;
    private boolean rollBeforeAppend;
    /** The highest that {@link #truncatePrefix} was asked for: holds may still keep what is below. */
    private volatile long requestedFirstIndex;

    private volatile WalClosedException closed;

    /** The log went on behind a segment that somebody had deleted. */
    private volatile boolean lostSegment;

    /** @param background runs the preparation of a spare segment, one at a time */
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

    /** Index of the first entry; {@code lastIndex() + 1} when the log is empty. */
    public long firstIndex() {
        return index.firstIndex();
    }

    /** Index of the last entry; {@code firstIndex() - 1} when the log is empty. */
    public long lastIndex() {
        return index.lastIndex();
    }

    /** The term of an entry, from memory; 0 outside the log. */
    public long termAt(long entryIndex) {
        return index.termAt(entryIndex);
    }

    /** The term of the last entry, or of the one before the first when there is none; 0 when that is not known. */
    public long lastTerm() {
        return index.lastTerm();
    }

    /**
     * Appends entries and forces them before returning: one write, one force, into one segment.
     *
     * @param entries contiguous, the first at {@code lastIndex() + 1}, terms never falling, payloads of at most 256 MiB
     *     each and 1 GiB together
     * @return the last index, durable on this disk, not yet committed by a quorum
     * @throws IOException if write or force failed; this log is then closed for good and the node must stop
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

    /** The successor is durable before the seal says that there is one. */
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
     * @return the entry, or {@code null} outside {@code [firstIndex, lastIndex]}
     * @throws WalCorruptException if the bytes on disk are no longer what was written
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
                // The segment may have been dropped since it was looked up: look again before believing the failure.
                if (location.equals(failedAt)) {
                    listener.readFailed(e);
                    throw e;
                }
                failedAt = location;
            }
        }
    }

    /**
     * Waits until an entry is durable here: a majority of others may have committed it before.
     *
     * @return whether the log reaches that far; {@code false} when the time is over or the log was closed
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
     * Deletes whole segments below {@code firstIndexKept} that no hold needs. A request, not an order: {@link
     * #firstIndex} may stay lower. Asked to go beyond the end of the log, it behaves as {@link #reset}: the next entry
     * is {@code firstIndexKept}.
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

    /** In order, and each forced, so that a power cut never leaves a gap. */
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
     * Drops every entry above {@code lastIndexKept}, newest segment first, forced.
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
     * A segment loses its seal before its successor goes, else a crash in between would look like a lost file. The cut
     * shortens the file: the file system does that in one step, while zeros could reach the disk in any order and leave
     * a hole between good records. The next append begins a new segment.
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

    /** Leaves the writer in that segment. One that has no name needs neither cut nor seal: no start will read it. */
    private void truncateToEntries(Segment segment) throws IOException {
        writer.close();
        if (disk.exists(segment.file())) {
            writer = SegmentWriter.open(disk, segment.file());
            writer.truncate(segment.endOffset());
            index.updateSize(segment, writer.allocatedBytes());
        }
    }

    /**
     * Empties the log so that the next entry has {@code nextIndex}: after a snapshot from a leader that is ahead. After
     * a crash either the whole old log is found or the empty one. Holds do not prevent it: what they held is no part of
     * the log any more.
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

    /** The new segment says that the older ones are obsolete; only then do they go. */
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
     * Keeps every entry from {@code firstIndex} on until the hold is closed, for a backup in progress. Closing it
     * deletes what {@link #truncatePrefix} had to leave because of it.
     */
    public LogHold hold(long firstIndex) {
        return new LogHold(index, firstIndex, () -> requestedFirstIndex, this::deleteOldestReleased);
    }

    /** @return whether there was a segment that only a hold had kept */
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
            // The caller has finished with the log, so this is not its problem. The log is closed now, and the next
            // append reports it.
            LOG.error("cannot delete old wal segments path={}", directory, e);
            return false;
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Whether a start would find the end of this log. If somebody deletes the segments, the log goes on with the files that it
     * has open, because they may be the last copy.
     */
    public boolean isPresentOnDisk() throws IOException {
        List<SegmentInfo> infos = segments();
        return !lostSegment && disk.exists(infos.get(infos.size() - 1).file());
    }

    public List<SegmentInfo> segments() {
        return index.segmentInfos();
    }

    /** Of all segments on disk, preallocated space included, the spare not. */
    public long sizeBytes() {
        return index.sizeBytes();
    }

    /** Of the segments that {@link #truncatePrefix} may delete: all but the one that is being written. */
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

    private void requireOpen() throws WalClosedException {
        if (closed != null) {
            throw new WalClosedException(closed.getMessage(), closed);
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

    /** All appended entries are already durable; closing only releases the files. */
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
     * The log takes no more calls: it was closed, or a write or force failed. After such a failure nobody can say what
     * the disk holds before it is read again, so the log is not repaired in place: the node stops, and opening judges
     * it anew.
     */
    public static final class WalClosedException extends IOException {
        private static final long serialVersionUID = 1L;

        WalClosedException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
