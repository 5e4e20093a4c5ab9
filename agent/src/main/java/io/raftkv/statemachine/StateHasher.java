package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHash;
import io.raftkv.util.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * Hashes individual keys for the {@link StateHash}: the first 128 bits of SHA-256 over the space (1 byte), key length
 * (4 bytes), key and stored value, with big-endian integers. Not thread-safe.
 */
final class StateHasher {
    /** Fits a key and a typical value, so that the digest processes both in one call. */
    private static final int INPUT_BYTES = 8 << 10;

    private final MessageDigest digest = Sha256.newDigest();
    private ByteBuffer input = ByteBuffer.allocate(INPUT_BYTES);

    public StateHash of(KeyNamespace keyNamespace, Bytes key, StoredValue value) {
        int prefixBytes = 1 + Integer.BYTES + key.length() + value.headerBytes();
        if (prefixBytes > input.capacity()) {
            input = ByteBuffer.allocate(prefixBytes);
        }
        value.putHeader(input.clear()
                .put((byte) keyNamespace.code())
                .putInt(key.length())
                .put(key.unsafeArray()));
        byte[] content = value.value().unsafeArray();
        if (content.length <= input.remaining()) {
            input.put(content);
            digest.update(input.array(), 0, input.position());
        } else {
            digest.update(input.array(), 0, input.position());
            digest.update(content);
        }
        ByteBuffer hash = ByteBuffer.wrap(digest.digest());
        return new StateHash(hash.getLong(), hash.getLong());
    }
}
