package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import java.nio.ByteBuffer;

/**
 * The highest reading of the service clock that the log has brought, as the system space holds it. The first entry of
 * version 2 creates the record. So it also says that this state, and the log from here on, need a program of that version.
 */
public final class ClockRecord {
    public static final Bytes KEY = Bytes.utf8("clock");

    private ClockRecord() {}

    public static boolean existsIn(KeySpaceReader state) {
        return state.get(KeyNamespace.SYSTEM, KEY) != null;
    }

    /** @param stored {@code null} before there is a record */
    public static long millis(StoredValue stored) {
        return stored == null
                ? 0
                : ByteBuffer.wrap(stored.value().unsafeArray()).getLong();
    }

    /** It has no revision: nobody can name it in a condition. */
    public static StoredValue of(long millis) {
        return new StoredValue(
                0, Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(millis).array()));
    }
}
