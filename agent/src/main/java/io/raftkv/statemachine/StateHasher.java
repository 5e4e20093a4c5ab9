package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHash;
import io.raftkv.util.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * Hashes single keys for the {@link StateHash}: the first 128 bits of SHA-256 over space (1 byte), key length (4
 * bytes), key, and the value as it is stored, integers big-endian. For one thread.
 */
final class StateHasher {
    /** A key and a usual value; what goes in at once costs one call, and the digest works in larger bites. */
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
