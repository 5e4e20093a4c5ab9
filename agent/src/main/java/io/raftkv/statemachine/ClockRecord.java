package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import java.nio.ByteBuffer;

/**
 * The system space record that holds the highest service clock reading in the log. The first version 2 entry creates
 * the record, so its presence also means that the state and the subsequent log require support for format version 2.
 */
public final class ClockRecord {
    public static final Bytes KEY = Bytes.utf8("clock");

    private ClockRecord() {}

    public static boolean existsIn(KeySpaceReader state) {
        return state.get(KeyNamespace.SYSTEM, KEY) != null;
    }

    /**
     * Decodes the clock reading.
     *
     * @param stored {@code null} if the record does not exist yet
     */
    public static long millis(StoredValue stored) {
        return stored == null
                ? 0
                : ByteBuffer.wrap(stored.value().unsafeArray()).getLong();
    }

    /** Encodes a clock reading. The record has no revision, because no condition can refer to it. */
    public static StoredValue of(long millis) {
        return new StoredValue(
                0, Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(millis).array()));
    }
}
