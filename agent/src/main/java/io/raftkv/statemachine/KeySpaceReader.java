package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHeader;
import java.util.List;

/** Reads of one state. A key space itself reads the newest; a {@link KeySpaceView} reads one instant. Safe for any thread. */
public interface KeySpaceReader {
    /**
     * @return the value, or {@code null} when the key is absent
     * @throws KeySpaceException if the storage under it failed
     */
    StoredValue get(KeyNamespace keyNamespace, Bytes key);

    /** The header of the state that this reader sees. */
    StateHeader header();

    /** A local value as {@link ChangeSet#putLocal} set it last, {@code null} when it never was. */
    Bytes local(String name);

    /** Visits keys of a range in order (descending when {@code reverse}) until the visitor says stop. */
    void scan(KeyNamespace keyNamespace, KeyRange range, boolean reverse, ScanVisitor visitor);

    /**
     * Ranges of about the same size that cover all keys, for several threads to read side by side.
     *
     * @param count how many at most
     */
    default List<KeyRange> splitRanges(int count) {
        return List.of(KeyRange.ALL);
    }
}
