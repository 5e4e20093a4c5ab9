package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.Optional;

/**
 * The system record that exists once the revision history is enabled. Its presence means format version 4.
 *
 * @param floor the oldest readable revision. All changes at or above it are retained
 * @param prunedBelow the revision below which all changes have been removed; at most the floor
 * @param changes the number of stored changes
 * @param bytes the size of the stored changes and of the values that they replaced
 * @param gapIndex the index of the last log entry that may have a change that was removed or never recorded
 * @param gapMillis that entry's timestamp
 */
public record RevisionsRecord(
        long maxAgeMillis,
        long maxBytes,
        long floor,
        long prunedBelow,
        long changes,
        long bytes,
        long gapIndex,
        long gapMillis) {
    public static final Bytes KEY = Bytes.utf8("revisions");
    /** Limits the cost of a read at the floor, which scans all changes. */
    public static final int CHANGES_MAX = 1_000_000;

    public static Optional<RevisionsRecord> read(KeySpaceReader state) {
        return Optional.ofNullable(state.get(KeyNamespace.SYSTEM, KEY)).map(RevisionsRecord::decode);
    }

    public static RevisionsRecord decode(StoredValue stored) {
        LongBuffer in = ByteBuffer.wrap(stored.value().unsafeArray()).asLongBuffer();
        return new RevisionsRecord(in.get(), in.get(), in.get(), in.get(), in.get(), in.get(), in.get(), in.get());
    }

    StoredValue encode() {
        long[] fields = {maxAgeMillis, maxBytes, floor, prunedBelow, changes, bytes, gapIndex, gapMillis};
        ByteBuffer target = ByteBuffer.allocate(fields.length * Long.BYTES);
        target.asLongBuffer().put(fields);
        return new StoredValue(0, Bytes.wrap(target.array()));
    }

    /** Returns whether the history has more than this percentage of its maximum size or number of changes. */
    public boolean exceeds(int percent) {
        return bytes > maxBytes / 100 * percent || changes > CHANGES_MAX / 100L * percent;
    }

    RevisionsRecord withLimits(long ageMillis, long sizeBytes) {
        return new RevisionsRecord(ageMillis, sizeBytes, floor, prunedBelow, changes, bytes, gapIndex, gapMillis);
    }

    RevisionsRecord withFloorAtLeast(long revision) {
        return new RevisionsRecord(
                maxAgeMillis, maxBytes, Math.max(floor, revision), prunedBelow, changes, bytes, gapIndex, gapMillis);
    }

    RevisionsRecord withPrunedBelow(long revision) {
        return new RevisionsRecord(
                maxAgeMillis, maxBytes, Math.max(floor, revision), revision, changes, bytes, gapIndex, gapMillis);
    }

    RevisionsRecord withGapAt(long index, long millis) {
        return index < gapIndex
                ? this
                : new RevisionsRecord(maxAgeMillis, maxBytes, floor, prunedBelow, changes, bytes, index, millis);
    }

    RevisionsRecord plus(int count, long sizeBytes) {
        return new RevisionsRecord(
                maxAgeMillis, maxBytes, floor, prunedBelow, changes + count, bytes + sizeBytes, gapIndex, gapMillis);
    }
}
