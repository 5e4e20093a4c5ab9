package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHash;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * One change in the revision history. It has no values, so scans are fast. Each value is stored once: under its key
 * while it is current, and afterward under its own revision in {@link #REPLACED_VALUES}.
 *
 * @param previous the key's previous revision, or 0 if the key was absent
 * @param first whether this is the command's first change
 * @param cause {@code null} if a client made the change
 * @param index the log entry's index
 * @param stampMillis the log entry's own timestamp
 * @param replacedHash the replaced value's share of the state hash, so that pruning need not read that value
 */
public record ChangeRecord(
        long revision,
        Bytes key,
        long previous,
        boolean first,
        boolean deleted,
        ExpiryCause cause,
        long index,
        long stampMillis,
        int replacedBytes,
        StateHash replacedHash) {
    public static final KeyRange ALL = KeyRange.prefix(Bytes.utf8("change/"));
    public static final KeyRange REPLACED_VALUES = KeyRange.prefix(Bytes.utf8("replaced/"));

    private static final int FIRST = 1;
    private static final int DELETED = 2;
    private static final int EXPIRED = 4;
    private static final int SESSION_ENDED = 8;
    private static final int HEADER_BYTES = 1 + 5 * Long.BYTES + Integer.BYTES;

    /** Visits the stored changes with revisions in (after, upTo], in order, until the visitor returns false. */
    public static void scan(KeySpaceReader state, long after, long upTo, Predicate<ChangeRecord> visitor) {
        if (after < upTo) {
            state.scan(
                    KeyNamespace.SYSTEM,
                    new KeyRange(recordKey(after + 1), recordKey(upTo).successor()),
                    false,
                    (key, stored) -> visitor.test(decode(stored)));
        }
    }

    /** Returns the value before this change, or {@code null} if the key was absent. */
    public StoredValue loadBefore(KeySpaceReader view) {
        return previous == 0 ? null : loadReplaced(view, previous);
    }

    /** Returns the value after this change, which must not be below the floor, or {@code null} for a deletion. */
    public StoredValue loadAfter(KeySpaceReader view) {
        if (deleted) {
            return null;
        }
        StoredValue current = view.get(KeyNamespace.DATA, key);
        return current != null && current.revision() == revision ? current : loadReplaced(view, revision);
    }

    /** Returns a value that a stored change has overwritten or deleted. */
    public static StoredValue loadReplaced(KeySpaceReader view, long revision) {
        StoredValue value = view.get(KeyNamespace.SYSTEM, replacedKey(revision));
        if (value == null) {
            throw new KeySpaceException("the history lacks the value of revision " + revision, null);
        }
        return value;
    }

    /** Returns whether a system key holds a change or a replaced value. */
    public static boolean isHistoryKey(Bytes key) {
        return ALL.contains(key) || REPLACED_VALUES.contains(key);
    }

    static Bytes recordKey(long revision) {
        return numbered(ALL.start(), revision);
    }

    static Bytes replacedKey(long revision) {
        return numbered(REPLACED_VALUES.start(), revision);
    }

    private static Bytes numbered(Bytes prefix, long revision) {
        return Bytes.wrap(ByteBuffer.allocate(prefix.length() + Long.BYTES)
                .put(prefix.unsafeArray())
                .putLong(revision)
                .array());
    }

    /** Returns the size that counts toward the history's limit. */
    long sizeBytes() {
        return sizeBytes(key, replacedBytes);
    }

    static long sizeBytes(Bytes key, int replacedBytes) {
        return (long) HEADER_BYTES + key.length() + replacedBytes;
    }

    StoredValue encode() {
        int bits = (first ? FIRST : 0)
                | (deleted ? DELETED : 0)
                | (cause == ExpiryCause.EXPIRED ? EXPIRED : 0)
                | (cause == ExpiryCause.SESSION ? SESSION_ENDED : 0);
        ByteBuffer target = ByteBuffer.allocate(HEADER_BYTES + key.length());
        target.put((byte) bits).putLong(previous).putLong(index).putLong(stampMillis);
        target.putInt(replacedBytes).putLong(replacedHash.high()).putLong(replacedHash.low());
        return new StoredValue(
                revision, Bytes.wrap(target.put(key.unsafeArray()).array()));
    }

    private static ChangeRecord decode(StoredValue stored) {
        byte[] bytes = stored.value().unsafeArray();
        ByteBuffer source = ByteBuffer.wrap(bytes);
        int bits = source.get();
        ExpiryCause cause = switch (bits & (EXPIRED | SESSION_ENDED)) {
            case EXPIRED -> ExpiryCause.EXPIRED;
            case SESSION_ENDED -> ExpiryCause.SESSION;
            default -> null;
        };
        return new ChangeRecord(
                stored.revision(),
                Bytes.wrap(Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length)),
                source.getLong(),
                (bits & FIRST) != 0,
                (bits & DELETED) != 0,
                cause,
                source.getLong(),
                source.getLong(),
                source.getInt(),
                new StateHash(source.getLong(), source.getLong()));
    }
}
