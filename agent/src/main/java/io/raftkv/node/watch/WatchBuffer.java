package io.raftkv.node.watch;

import io.raftkv.command.Bytes;
import io.raftkv.statemachine.AppliedChanges;
import io.raftkv.statemachine.AppliedKeyChange;
import io.raftkv.util.Check;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;

/**
 * Buffers recent changes to the data key space: all revisions above {@link #oldest}, up to {@link #newest}. Changes are
 * stored in a single ring buffer, so storing them allocates nothing. Only the apply thread writes, and it never waits
 * for a reader to copy: readers copy first and then check that the data was not overwritten.
 *
 * <p>Offsets count all bytes ever written. Every few KiB, a mark records where the changes after a revision begin.
 * Eviction advances from mark to mark.
 */
final class WatchBuffer {
    /** Large enough for the longest key, the longest retained value and one mark interval, with headroom. */
    static final int MIN_BYTES = 256 << 10;

    private static final int MARK_INTERVAL_BYTES = 4 << 10;
    private static final int HEADER_BYTES = 4 * Long.BYTES + 2 * Integer.BYTES + 1;
    private static final KeyChangeKind[] KINDS = KeyChangeKind.values();

    private final byte[] ring;

    // Confined to the apply thread.
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    private long written;
    private int writeAt;
    private long lastRevision;
    private long lastMarked;

    // The marks also form a ring, guarded by this object's lock.
    private final long[] markOffsets;
    private final long[] markRevisions;
    private int firstMark;
    private int markCount;

    /** Bytes before this offset may be overwritten. */
    private volatile long tail;
    /** Bytes before this offset belong to completely written commands. */
    private volatile long end;

    private volatile long oldest;
    private volatile long newest;

    /** @param revision the state's current revision */
    WatchBuffer(int bytes, long revision) {
        Check.argument(bytes >= MIN_BYTES, "a history of %s bytes is too small", bytes);
        ring = new byte[bytes];
        markOffsets = new long[bytes / MARK_INTERVAL_BYTES + 2];
        markRevisions = new long[markOffsets.length];
        reset(revision);
    }

    /** Returns the lowest revision after which all changes are buffered. */
    long oldest() {
        return oldest;
    }

    /** Returns the revision up to which changes have been buffered. */
    long newest() {
        return newest;
    }

    /** Discards all changes, because the state has reached this revision through unknown changes. */
    synchronized void reset(long revision) {
        markCount = 0;
        lastRevision = revision;
        mark();
        tail = written;
        oldest = revision;
        end = written;
        newest = revision;
    }

    /** Discards the changes up to a revision that has been appended. Any thread may call this method. */
    synchronized void discardUpTo(long revision) {
        oldest = Math.max(oldest, revision);
    }

    /** @param revision the state's revision after these changes, including changes to the system key space */
    void append(AppliedChanges trail, long revision, long nowNanos) {
        if (trail.after() != newest) {
            reset(trail.after());
        }
        List<AppliedKeyChange> steps = trail.steps();
        int commandEnd = 0;
        for (int i = 0; i < steps.size(); i++) {
            while (commandEnd <= i
                    || (commandEnd < steps.size() && !steps.get(commandEnd).first())) {
                commandEnd++;
            }
            write(steps.get(i), steps.get(commandEnd - 1).revision(), nowNanos);
        }
        end = written;
        newest = revision;
    }

    private void write(AppliedKeyChange appliedKeyChange, long bookmark, long nowNanos) {
        KeyChangeKind kind = KeyChangeKind.of(appliedKeyChange);
        byte[] key = appliedKeyChange.key().unsafeArray();
        byte[] value = (kind == KeyChangeKind.PUT ? appliedKeyChange.value() : Bytes.EMPTY).unsafeArray();
        if (written - lastMarked >= MARK_INTERVAL_BYTES) {
            mark();
        }
        long needed = written + HEADER_BYTES + key.length + value.length - ring.length;
        if (needed > tail) {
            evictBefore(needed);
        }
        header.clear();
        header.putLong(appliedKeyChange.revision()).putInt(key.length).putInt(value.length);
        header.putLong(appliedKeyChange.previous())
                .putLong(bookmark)
                .putLong(nowNanos)
                .put((byte) kind.ordinal());
        copyIn(header.array());
        copyIn(key);
        copyIn(value);
        lastRevision = appliedKeyChange.revision();
    }

    private synchronized void mark() {
        markOffsets[slot(markCount)] = written;
        markRevisions[slot(markCount)] = lastRevision;
        markCount++;
        lastMarked = written;
    }

    private synchronized void evictBefore(long offset) {
        while (markOffsets[firstMark] < offset) {
            firstMark = slot(1);
            markCount--;
        }
        discardUpTo(markRevisions[firstMark]);
        tail = markOffsets[firstMark];
        // A reader that sees a byte written after this fence also sees the new tail.
        VarHandle.storeStoreFence();
    }

    private int slot(int mark) {
        return (firstMark + mark) % markOffsets.length;
    }

    private void copyIn(byte[] bytes) {
        int first = Math.min(bytes.length, ring.length - writeAt);
        System.arraycopy(bytes, 0, ring, writeAt, first);
        writeAt += first;
        if (writeAt == ring.length) {
            writeAt = bytes.length - first;
            System.arraycopy(bytes, first, ring, 0, writeAt);
        }
        written += bytes.length;
    }

    /**
     * Visits the changes to matching keys in the revision range (after, upTo], in order, until the visitor returns
     * false.
     *
     * @param upTo at most a value that {@link #newest} has returned
     * @return false if some changes were evicted; the visited changes are then correct but incomplete
     */
    boolean read(long after, long upTo, Predicate<Bytes> keyFilter, Predicate<KeyChangeEvent> visitor) {
        long limit = end;
        long offset = offsetOf(after);
        if (offset < 0) {
            return false;
        }
        ByteBuffer fields = ByteBuffer.allocate(HEADER_BYTES);
        while (offset < limit) {
            if (!copyOut(offset, fields.clear().array())) {
                return false;
            }
            long revision = fields.getLong();
            int keyBytes = fields.getInt();
            int valueBytes = fields.getInt();
            long keyOffset = offset + HEADER_BYTES;
            offset = keyOffset + keyBytes + valueBytes;
            if (revision > upTo) {
                break;
            }
            if (revision <= after) {
                continue;
            }
            Bytes key = Bytes.wrap(new byte[keyBytes]);
            if (!copyOut(keyOffset, key.unsafeArray())) {
                return false;
            }
            if (keyFilter.test(key)) {
                Bytes value = Bytes.wrap(new byte[valueBytes]);
                if (!copyOut(keyOffset + keyBytes, value.unsafeArray())) {
                    return false;
                }
                KeyChangeEvent change = new KeyChangeEvent(
                        revision,
                        fields.getLong(),
                        fields.getLong(),
                        fields.getLong(),
                        KINDS[fields.get()],
                        key,
                        value);
                if (!visitor.test(change)) {
                    break;
                }
            }
        }
        return true;
    }

    /** Returns the offset of the last mark that precedes all changes after this revision, or -1 if there is none. */
    private synchronized long offsetOf(long after) {
        if (after < oldest) {
            return -1;
        }
        int low = 0;
        int high = markCount - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (markRevisions[slot(middle)] <= after) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return markOffsets[slot(low)];
    }

    /** @return false if the bytes may have been overwritten */
    private boolean copyOut(long offset, byte[] into) {
        int at = (int) (offset % ring.length);
        int first = Math.min(into.length, ring.length - at);
        System.arraycopy(ring, at, into, 0, first);
        System.arraycopy(ring, 0, into, first, into.length - first);
        VarHandle.loadLoadFence();
        return offset >= tail;
    }
}
