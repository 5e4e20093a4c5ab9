package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A value as stored in the key space, with the revision of its last put.
 *
 * @param expiry the key's expiry, or {@code null} if the key does not expire
 */
public record StoredValue(long revision, Bytes value, KeyExpiry expiry) {
    /**
     * The revision's top bit indicates that an expiry follows, so values without an expiry are stored and hashed as in
     * version 1.
     */
    private static final long HAS_EXPIRY = Long.MIN_VALUE;

    private static final int EXPIRY_BYTES = 1 + Long.BYTES;

    public StoredValue(long revision, Bytes value) {
        this(revision, value, null);
    }

    /** Encodes the value as specified in {@code agent/docs/formats/state.md}. */
    public byte[] encode() {
        return putHeader(ByteBuffer.allocate(headerBytes() + value.length()))
                .put(value.unsafeArray())
                .array();
    }

    /**
     * Decodes a stored value.
     *
     * @throws KeySpaceException if the bytes are shorter than the header
     */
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

    /** Returns the size of the header that precedes the value. */
    int headerBytes() {
        return Long.BYTES + (expiry == null ? 0 : EXPIRY_BYTES);
    }

    ByteBuffer putHeader(ByteBuffer target) {
        return expiry == null
                ? target.putLong(revision)
                : target.putLong(revision | HAS_EXPIRY)
                        .put(expiry.kind().code())
                        .putLong(expiry.number());
    }
}
