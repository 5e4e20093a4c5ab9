package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A value as the key space holds it, with the revision at which it was last put.
 *
 * @param end {@code null} for a key that stays until it is deleted
 */
public record StoredValue(long revision, Bytes value, KeyExpiry end) {
    /** The top bit of the revision says that an end follows. So other values are stored and hashed as in version 1. */
    private static final long HAS_EXPIRY = Long.MIN_VALUE;

    private static final int EXPIRY_BYTES = 1 + Long.BYTES;

    public StoredValue(long revision, Bytes value) {
        this(revision, value, null);
    }

    /** As {@code agent/docs/formats/state.md} describes it. */
    public byte[] encode() {
        return putHeader(ByteBuffer.allocate(headerBytes() + value.length()))
                .put(value.unsafeArray())
                .array();
    }

    /** @throws KeySpaceException if the bytes are too short for what comes before the value */
    public static StoredValue decode(byte[] bytes) {
        boolean hasExpiry = bytes.length > 0 && bytes[0] < 0;
        int headerBytes = Long.BYTES + (hasExpiry ? EXPIRY_BYTES : 0);
        if (bytes.length < headerBytes) {
            throw new KeySpaceException("a stored value of " + bytes.length + " bytes has no revision", null);
        }
        ByteBuffer header = ByteBuffer.wrap(bytes);
        return new StoredValue(
                header.getLong() & ~HAS_EXPIRY,
                Bytes.wrap(Arrays.copyOfRange(bytes, headerBytes, bytes.length)),
                hasExpiry ? new KeyExpiry(ExpiryKind.ofCode(header.get()), header.getLong()) : null);
    }

    /** Of what comes before the value. */
    int headerBytes() {
        return Long.BYTES + (end == null ? 0 : EXPIRY_BYTES);
    }

    ByteBuffer putHeader(ByteBuffer target) {
        return end == null
                ? target.putLong(revision)
                : target.putLong(revision | HAS_EXPIRY).put(end.kind().code()).putLong(end.number());
    }
}
