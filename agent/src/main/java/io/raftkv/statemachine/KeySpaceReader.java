package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import java.util.List;

/**
 * Provides read access to a state. A key space reads the latest state, and a {@link KeySpaceView} reads a fixed point
 * in time. Thread-safe.
 */
public interface KeySpaceReader {
    /**
     * Returns a key's value, or {@code null} if the key is absent.
     *
     * @throws KeySpaceException if the storage fails
     */
    StoredValue get(KeyNamespace keyNamespace, Bytes key);

    /** Returns the header of the state that this reader sees. */
    StateHeader header();

    /** Returns the value last set with {@link ChangeSet#putLocal}, or {@code null} if it was never set. */
    Bytes local(String name);

    /** Visits a range's keys in order, descending if {@code reverse} is set, until the visitor returns false. */
    void scan(KeyNamespace keyNamespace, KeyRange range, boolean reverse, ScanVisitor visitor);

    /** Visits a range's keys in ascending order, except those that the visitor skips. */
    default void scanKeys(KeyNamespace keyNamespace, KeyRange range, KeyVisitor visitor) {
        Bytes[] next = {range.start()};
        scan(keyNamespace, range, false, (key, value) -> {
            if (key.compareTo(next[0]) >= 0) {
                next[0] = visitor.visit(key).orElse(null);
            }
            return next[0] != null;
        });
    }

    /** Scans client keys. A single key is looked up, which is much faster. */
    default void scanData(KeyRange range, boolean reverse, ScanVisitor visitor) {
        if (range.isSingleKey()) {
            StoredValue value = get(KeyNamespace.DATA, range.start());
            if (value != null) {
                visitor.visit(range.start(), value);
            }
        } else if (!range.isEmpty()) {
            scan(KeyNamespace.DATA, range, reverse, visitor);
        }
    }

    /** Returns the number of client keys in a range. */
    default long count(KeyRange range) {
        long[] count = {0};
        scanData(range, false, (key, value) -> ++count[0] > 0);
        return count[0];
    }

    /** Returns the highest revision of a range's keys, or 0 if the range is empty. */
    default long maxRevision(KeyNamespace keyNamespace, KeyRange range) {
        long[] max = {0};
        scan(keyNamespace, range, false, (key, value) -> {
            max[0] = Math.max(max[0], value.revision());
            return true;
        });
        return max[0];
    }

    /** Announces memory that a query is about to allocate for something other than the keys and values that it reads. */
    default void reserveMemory(long bytes) {}

    /** Estimates the size of a range's client keys in the database files, without reading them. It is 0 without files. */
    default long estimateDiskBytes(KeyRange range) {
        return 0;
    }

    /**
     * Splits all keys into ranges of similar size for parallel scans.
     *
     * @param count the maximum number of ranges
     */
    default List<KeyRange> splitRanges(int count) {
        return List.of(KeyRange.ALL);
    }
}
