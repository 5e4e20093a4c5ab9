package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;

/**
 * The system records that prevent a key from being locked for a time after its holder's session has ended. The delay
 * lets a holder that is still running notice the loss.
 */
public final class LockDelays {
    private static final Bytes PREFIX = Bytes.utf8("delay/");
    public static final KeyRange ALL = KeyRange.prefix(PREFIX);

    private LockDelays() {}

    static Bytes recordKey(Bytes key) {
        return PREFIX.concat(key);
    }

    static StoredValue until(long clockMillis) {
        return ClockRecord.of(clockMillis);
    }

    /** Returns the end of a delay on the service clock, or 0 for {@code null}. */
    public static long endMillis(StoredValue record) {
        return ClockRecord.millis(record);
    }
}
