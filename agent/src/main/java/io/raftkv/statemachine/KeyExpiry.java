package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Specifies when a key expires: at a deadline or with a session. Each expiring key has an index entry in the system
 * space, ordered by deadline or session, so expired keys are found without a full scan.
 *
 * @param number the deadline on the service clock, or the session ID
 */
public record KeyExpiry(ExpiryKind kind, long number) {

    public static KeyExpiry atDeadline(long deadlineMillis) {
        return new KeyExpiry(ExpiryKind.DEADLINE, deadlineMillis);
    }

    public static KeyExpiry withSession(long session) {
        return new KeyExpiry(ExpiryKind.SESSION, session);
    }

    /** Returns the index entry for a key with this expiry. */
    public Bytes indexKey(Bytes key) {
        return Bytes.wrap(ByteBuffer.allocate(kind.prefix.length() + Long.BYTES + key.length())
                .put(kind.prefix.getBytes(StandardCharsets.US_ASCII))
                .putLong(number)
                .put(key.unsafeArray())
                .array());
    }

    /** Returns the index range of all keys with this expiry. */
    public KeyRange indexRange() {
        return KeyRange.prefix(indexKey(Bytes.EMPTY));
    }

    /** Decodes the expiry from an index entry. */
    public static KeyExpiry fromIndexKey(ExpiryKind kind, Bytes indexKey) {
        return new KeyExpiry(kind, ByteBuffer.wrap(indexKey.unsafeArray()).getLong(kind.prefix.length()));
    }
}
