package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * How a key ends if nobody deletes it. Each such key has an entry in an index of the system space, which is in the order
 * of the deadlines, or of the sessions. So nobody has to look at all keys to find those that end.
 *
 * @param number the deadline on the service clock, or the id of the session
 */
public record KeyExpiry(ExpiryKind kind, long number) {

    public static KeyExpiry atDeadline(long deadlineMillis) {
        return new KeyExpiry(ExpiryKind.DEADLINE, deadlineMillis);
    }

    public static KeyExpiry withSession(long session) {
        return new KeyExpiry(ExpiryKind.SESSION, session);
    }

    /** The entry in the index of a key with this end. */
    public Bytes indexKey(Bytes key) {
        return Bytes.wrap(ByteBuffer.allocate(kind.prefix.length() + Long.BYTES + key.length())
                .put(kind.prefix.getBytes(StandardCharsets.US_ASCII))
                .putLong(number)
                .put(key.unsafeArray())
                .array());
    }

    /** The entries of all keys with this end. */
    public KeyRange indexRange() {
        return KeyRange.prefix(indexKey(Bytes.EMPTY));
    }
}
