package io.raftkv.wal;

import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * The WAL's in-memory index: its segments in order, each entry's term and a cache of the latest entries. Thread-safe.
 * The lock is never held during disk I/O, so readers do not wait for an fsync.
 */
final class WalIndex {
    /** Maximum total size of the records in one append. */
    private static final long BATCH_BYTES_MAX = 1L << 30;

    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final List<Segment> segments = new ArrayList<>();
    private final TermIndex terms;
    private final RecentEntries recent = new RecentEntries();
    private final List<RetentionHold> holds = new ArrayList<>();
    private long lastIndex;

    /**
     * Creates an index.
     *
     * @param segments at least one segment, in order
     */
    WalIndex(List<Segment> segments, TermIndex terms) {
        this.segments.addAll(segments);
        this.terms = terms;
        this.lastIndex = active().lastIndex();
    }

    long firstIndex() {
        return withReadLock(() -> segments.get(0).firstIndex());
    }

    long lastIndex() {
        return withReadLock(() -> lastIndex);
    }

    /** Returns the segment that receives appends. */
    Segment active() {
        return withReadLock(() -> segments.get(segments.size() - 1));
    }

    /** Returns an entry's term, or 0 if the index is outside the log. */
    long termAt(long index) {
        return withReadLock(() -> contains(index) ? terms.termAt(index) : 0);
    }

    /**
     * Returns the last entry's term or, if the log is empty, the preceding entry's term. Returns 0 if it is unknown.
     */
    long lastTerm() {
        return withReadLock(() -> contains(lastIndex)
                ? terms.termAt(lastIndex)
                : segments.get(0).header().termBefore());
    }

    WalEntry recent(long index) {
        return withReadLock(() -> recent.get(index));
    }

    /** Returns an entry's location, or {@code null} if the index is outside the log. */
    RecordLocation locate(long index) {
        return withReadLock(() -> {
            if (!contains(index)) {
                return null;
            }
            Segment segment = segmentOf(index);
            return new RecordLocation(segment, segment.offset(index), segment.recordBytes(index));
        });
    }

    private boolean contains(long index) {
        return index >= segments.get(0).firstIndex() && index <= lastIndex;
    }

    private Segment segmentOf(long index) {
        int low = 0;
        int high = segments.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (segments.get(middle).firstIndex() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return segments.get(low);
    }

    List<SegmentInfo> segmentInfos() {
        return withReadLock(() -> segments.stream().map(Segment::info).toList());
    }

    long sizeBytes() {
        return withReadLock(
                () -> segments.stream().mapToLong(Segment::sizeBytes).sum());
    }

    /**
     * Validates entries before an append.
     *
     * @throws IllegalArgumentException if they do not follow the last entry, or are too large
     */
    void requireAppendable(List<WalEntry> entries) {
        long expected = lastIndex() + 1;
        long term = lastTerm();
        for (WalEntry entry : entries) {
            int length = entry.payload().length;
            Check.argument(entry.index() == expected, "entry %s where %s is expected", entry.index(), expected);
            Check.argument(entry.term() >= term, "entry %s: term %s after %s", expected, entry.term(), term);
            Check.argument(length <= RecordHeader.PAYLOAD_BYTES_MAX, "entry %s has %s bytes", expected, length);
            expected++;
            term = entry.term();
        }
        long bytes = RecordBuffer.encodedBytes(entries);
        Check.argument(bytes <= BATCH_BYTES_MAX, "a batch of %s bytes", bytes);
    }

    /** Makes durable entries visible. */
    void publishAppended(List<WalEntry> entries, long allocatedBytes) {
        withWriteLock(() -> {
            Segment segment = segments.get(segments.size() - 1);
            for (WalEntry entry : entries) {
                segment.add(RecordHeader.recordBytes(entry.payload().length));
                terms.append(entry.index(), entry.term());
                recent.append(entry);
            }
            segment.sizeBytes(allocatedBytes);
            lastIndex = segment.lastIndex();
        });
    }

    void addSegment(Segment segment) {
        withWriteLock(() -> segments.add(segment));
    }

    void updateSize(Segment segment, long sizeBytes) {
        withWriteLock(() -> segment.sizeBytes(sizeBytes));
    }

    /**
     * Removes and returns the segments that are entirely below the index and all holds, oldest first. The active
     * segment is always kept.
     */
    List<Segment> dropPrefix(long firstIndexKept) {
        return dropPrefix(firstIndexKept, Integer.MAX_VALUE);
    }

    /** Like {@link #dropPrefix(long)}, but removes at most {@code segmentsMax} segments. */
    List<Segment> dropPrefix(long firstIndexKept, int segmentsMax) {
        List<Segment> dropped = new ArrayList<>();
        withWriteLock(() -> {
            long kept = holds.stream().mapToLong(RetentionHold::firstIndex).reduce(firstIndexKept, Math::min);
            while (dropped.size() < segmentsMax
                    && segments.size() > 1
                    && segments.get(0).lastIndex() < kept) {
                dropped.add(segments.remove(0));
            }
            terms.dropBefore(segments.get(0).firstIndex());
            recent.dropBefore(segments.get(0).firstIndex());
        });
        return dropped;
    }

    /**
     * Hides the entries above an index. The last remaining segment keeps their offsets until {@link #truncateActive}.
     *
     * @return the segments entirely above the index, newest first; never the oldest segment
     */
    List<Segment> dropSuffix(long lastIndexKept) {
        List<Segment> dropped = new ArrayList<>();
        withWriteLock(() -> {
            while (segments.size() > 1 && segments.get(segments.size() - 1).firstIndex() > lastIndexKept) {
                dropped.add(segments.remove(segments.size() - 1));
            }
            terms.dropAfter(lastIndexKept);
            recent.dropAfter(lastIndexKept);
            lastIndex = lastIndexKept;
        });
        return dropped;
    }

    /**
     * Returns the size of the sealed segments whose last index is at least {@code firstIndex} and below
     * {@code firstIndexKept}.
     */
    long bytesBetween(long firstIndex, long firstIndexKept) {
        return withReadLock(() -> segments.subList(0, segments.size() - 1).stream()
                .filter(segment -> segment.lastIndex() >= firstIndex && segment.lastIndex() < firstIndexKept)
                .mapToLong(Segment::sizeBytes)
                .sum());
    }

    /** Returns the size of the records from {@code firstIndex} to just below {@code endIndex}. */
    long recordBytes(long firstIndex, long endIndex) {
        return withReadLock(() -> segments.stream()
                .mapToLong(segment -> segment.nearestOffset(endIndex) - segment.nearestOffset(firstIndex))
                .sum());
    }

    void truncateActive() {
        withWriteLock(() -> segments.get(segments.size() - 1).dropAfter(lastIndex));
    }

    /** Replaces all segments with one segment and returns the previous segments, oldest first. */
    List<Segment> reset(Segment segment) {
        List<Segment> obsolete = new ArrayList<>();
        withWriteLock(() -> {
            obsolete.addAll(segments);
            segments.clear();
            segments.add(segment);
            terms.clear();
            recent.dropAfter(0);
            lastIndex = segment.lastIndex();
        });
        return obsolete;
    }

    /** Protects the entries from an index onward against compaction, and returns an action that releases the hold. */
    Runnable hold(long firstIndex) {
        RetentionHold hold = new RetentionHold(firstIndex);
        withWriteLock(() -> holds.add(hold));
        return () -> withWriteLock(() -> holds.remove(hold));
    }

    private <T> T withReadLock(Supplier<T> body) {
        lock.readLock().lock();
        try {
            return body.get();
        } finally {
            lock.readLock().unlock();
        }
    }

    private void withWriteLock(Runnable body) {
        lock.writeLock().lock();
        try {
            body.run();
        } finally {
            lock.writeLock().unlock();
        }
    }

    List<Segment> all() {
        return withReadLock(() -> List.copyOf(segments));
    }

    /** A hold on the log. Compared by identity, because two backups may hold the same index. */
    private static final class RetentionHold {
        private final long firstIndex;

        RetentionHold(long firstIndex) {
            this.firstIndex = firstIndex;
        }

        long firstIndex() {
            return firstIndex;
        }
    }

    /**
     * Caches the latest entries, which replicators read soon after they are written. Bounded by size and guarded by the
     * lock of {@link WalIndex}.
     */
    static final class RecentEntries {
        static final long BYTES_MAX = Math.min(8L << 20, Runtime.getRuntime().maxMemory() / 32);

        /** Memory per entry in addition to its payload: two object headers, five fields and a ring slot. */
        private static final int OVERHEAD_BYTES = 80;

        private WalEntry[] ring = new WalEntry[64];
        private long firstIndex = 1;
        private int count;
        private long bytes;

        WalEntry get(long index) {
            boolean held = index >= firstIndex && index < firstIndex + count;
            return held ? ring[slot(index)] : null;
        }

        void append(WalEntry entry) {
            if (count == 0) {
                firstIndex = entry.index();
            }
            if (count == ring.length) {
                grow();
            }
            ring[slot(entry.index())] = entry;
            count++;
            bytes += cost(entry);
            while (bytes > BYTES_MAX) {
                removeFirst();
            }
        }

        void dropAfter(long lastIndexKept) {
            while (count > 0 && firstIndex + count - 1 > lastIndexKept) {
                int last = slot(firstIndex + count - 1);
                bytes -= cost(ring[last]);
                ring[last] = null;
                count--;
            }
        }

        void dropBefore(long firstIndexKept) {
            while (count > 0 && firstIndex < firstIndexKept) {
                removeFirst();
            }
        }

        private void removeFirst() {
            int first = slot(firstIndex);
            bytes -= cost(ring[first]);
            ring[first] = null;
            firstIndex++;
            count--;
        }

        private void grow() {
            WalEntry[] old = ring;
            WalEntry[] grown = new WalEntry[old.length * 2];
            for (long index = firstIndex; index < firstIndex + count; index++) {
                grown[(int) (index & (grown.length - 1))] = old[(int) (index & (old.length - 1))];
            }
            ring = grown;
        }

        private int slot(long index) {
            return (int) (index & (ring.length - 1));
        }

        private static long cost(WalEntry entry) {
            return entry.payload().length + OVERHEAD_BYTES;
        }
    }
}
