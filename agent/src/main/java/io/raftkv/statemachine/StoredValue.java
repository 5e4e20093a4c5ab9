package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyEntry;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A value as stored in the key space, with the revision of its last put.
 *
 * @param expiry the key's deadline or session, or {@code null} if it has neither
 * @param createRevision the revision of the put that created the key. Without the revision history, a native put
 *     resets it
 * @param flags an unsigned number that belongs to the client
 * @param lockCount the number of times that a transaction has locked the key
 * @param version the number of puts since the key was created, counted only while the revision history is enabled
 */
public record StoredValue(
        long revision, Bytes value, KeyExpiry expiry, long createRevision, long flags, long lockCount, long version) {
    /** The revision's top bit indicates that a kind byte follows. Other values are stored and hashed as in version 1. */
    private static final long HAS_KIND = Long.MIN_VALUE;
    /** This bit of the kind byte indicates that the three attributes follow. It is set only if they are needed. */
    private static final int HAS_ATTRIBUTES = 0x80;

    /** This bit of the kind byte indicates that the version follows. It is set unless the version is 1. */
    private static final int HAS_VERSION = 0x40;

    public StoredValue(long revision, Bytes value, KeyExpiry expiry, long createRevision, long flags, long lockCount) {
        this(revision, value, expiry, createRevision, flags, lockCount, 1);
    }

    public StoredValue(long revision, Bytes value) {
        this(revision, value, null);
    }

    public StoredValue(long revision, Bytes value, KeyExpiry expiry) {
        this(revision, value, expiry, revision, 0, 0);
    }

    /** Returns the ID of the session that holds the key, or 0. */
    public long holder() {
        return expiry == null || expiry.kind() == ExpiryKind.DEADLINE ? 0 : expiry.number();
    }

    public KeyEntry toEntry(Bytes key) {
        return new KeyEntry(key, value, flags, holder(), lockCount, createRevision, revision, version);
    }

    public StoredValue withValue(Bytes other) {
        return new StoredValue(revision, other, expiry, createRevision, flags, lockCount, version);
    }

    /** Returns this value as the next version of an existing key. */
    StoredValue succeeding(StoredValue previous) {
        return new StoredValue(
                revision, value, expiry, previous.createRevision, flags, lockCount, previous.version + 1);
    }

    /** Returns this value without its holder. */
    StoredValue releasedAt(long newRevision) {
        return new StoredValue(newRevision, value, null, createRevision, flags, lockCount);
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
     * @throws KeySpaceException if the header is incomplete or invalid
     */
    public static StoredValue decode(byte[] bytes) {
        ByteBuffer source = ByteBuffer.wrap(bytes);
        try {
            long first = source.getLong();
            long revision = first & ~HAS_KIND;
            if (first == revision) {
                return new StoredValue(revision, remainder(source));
            }
            int kind = Byte.toUnsignedInt(source.get());
            int expiryCode = (kind & HAS_ATTRIBUTES) == 0 ? kind : kind & ~(HAS_ATTRIBUTES | HAS_VERSION);
            KeyExpiry expiry = expiryCode == 0 && kind != 0
                    ? null
                    : new KeyExpiry(ExpiryKind.ofCode((byte) expiryCode), source.getLong());
            if ((kind & HAS_ATTRIBUTES) == 0) {
                return new StoredValue(revision, remainder(source), expiry);
            }
            long createRevision = source.getLong();
            long flags = source.getLong();
            long lockCount = source.getLong();
            long version = (kind & HAS_VERSION) == 0 ? 1 : source.getLong();
            return new StoredValue(revision, remainder(source), expiry, createRevision, flags, lockCount, version);
        } catch (BufferUnderflowException e) {
            throw new KeySpaceException("a stored value of " + bytes.length + " bytes has no revision", e);
        }
    }

    /** Decodes the revision from the first eight bytes of a stored value. */
    public static long decodeRevision(ByteBuffer start) {
        return start.getLong(0) & ~HAS_KIND;
    }

    private static Bytes remainder(ByteBuffer source) {
        return Bytes.wrap(Arrays.copyOfRange(source.array(), source.position(), source.limit()));
    }

    private boolean hasAttributes() {
        return createRevision != revision || flags != 0 || lockCount != 0 || version != 1;
    }

    /** Returns the size of the header that precedes the value. */
    int headerBytes() {
        int optionalBytes = (expiry == null ? 0 : Long.BYTES)
                + (hasAttributes() ? 3 * Long.BYTES : 0)
                + (version == 1 ? 0 : Long.BYTES);
        return Long.BYTES + (optionalBytes == 0 ? 0 : 1 + optionalBytes);
    }

    ByteBuffer putHeader(ByteBuffer target) {
        int kind = (expiry == null ? 0 : expiry.kind().code())
                | (hasAttributes() ? HAS_ATTRIBUTES : 0)
                | (version == 1 ? 0 : HAS_VERSION);
        if (kind == 0) {
            return target.putLong(revision);
        }
        target.putLong(revision | HAS_KIND).put((byte) kind);
        if (expiry != null) {
            target.putLong(expiry.number());
        }
        if (hasAttributes()) {
            target.putLong(createRevision).putLong(flags).putLong(lockCount);
        }
        return version == 1 ? target : target.putLong(version);
    }
}
