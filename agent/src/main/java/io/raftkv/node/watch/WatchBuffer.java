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
 * The latest changes of the data space: all with a revision above {@link #oldest}, up to {@link #newest}. They lie in one
 * array that is used as a ring, so keeping them allocates nothing. Only the apply thread writes, and it never waits for a
 * reader's copying: a reader copies first, and then checks that it was not overtaken.
 *
 * <p>Offsets count all bytes ever written. Every few KiB a mark says where the changes after a revision begin; the ring
 * forgets from mark to mark.
 */
final class WatchBuffer {
    /** Holds the longest key with the longest value that is kept, and a mark's distance, with room to spare. */
    static final int MIN_BYTES = 256 << 10;

    private static final int MARK_INTERVAL_BYTES = 4 << 10;
    private static final int HEADER_BYTES = 4 * Long.BYTES + 2 * Integer.BYTES + 1;
    private static final KeyChangeKind[] KINDS = KeyChangeKind.values();

    private final byte[] ring;

    // Of the apply thread alone.
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    private long written;
    private int writeAt;
    private long lastRevision;
    private long lastMarked;

    // A ring too; changed under the lock of this object.
    private final long[] markOffsets;
    private final long[] markRevisions;
    private int firstMark;
    private int markCount;

    /** Bytes before this offset may be overwritten. */
    private volatile long tail;
    /** Bytes before this offset are whole commands. */
    private volatile long end;

    private volatile long oldest;
    private volatile long newest;

    /** @param revision of the state now */
    WatchBuffer(int bytes, long revision) {
        Check.argument(bytes >= MIN_BYTES, "a history of %s bytes is too small", bytes);
        ring = new byte[bytes];
        markOffsets = new long[bytes / MARK_INTERVAL_BYTES + 2];
        markRevisions = new long[markOffsets.length];
        reset(revision);
    }

    /** The lowest revision after which all changes are known. */
    long oldest() {
        return oldest;
    }

    /** The revision of the state, as far as its changes are in here. */
    long newest() {
        return newest;
    }

    /** Forgets everything: the state has this revision now, and how it came to it is not known. */
    synchronized void reset(long revision) {
        markCount = 0;
        lastRevision = revision;
        mark();
        tail = written;
        oldest = revision;
        end = written;
        newest = revision;
    }

    /** @param revision of the state after these changes; those of the system space count too */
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
        oldest = markRevisions[firstMark];
        tail = markOffsets[firstMark];
        // Whoever sees a byte that is written after this also sees the new tail.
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
     * Visits the changes of wanted keys above one revision and up to another, in order, until the visitor says stop.
     *
     * @param upTo at most what {@link #newest} has said
     * @return false if some of them are forgotten; those that were visited are right, but not all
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

    /** Of the last mark that has all changes after this revision behind it; -1 if there is none. */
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

    /** @return whether the bytes are still those that were written at this offset */
    private boolean copyOut(long offset, byte[] into) {
        int at = (int) (offset % ring.length);
        int first = Math.min(into.length, ring.length - at);
        System.arraycopy(ring, at, into, 0, first);
        System.arraycopy(ring, 0, into, first, into.length - first);
        VarHandle.loadLoadFence();
        return offset >= tail;
    }
}
