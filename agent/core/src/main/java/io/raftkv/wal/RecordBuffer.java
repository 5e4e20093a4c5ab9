package io.raftkv.wal;

import java.nio.ByteBuffer;
import java.util.List;

/** Encodes a batch of WAL records into a reusable direct buffer. Not thread-safe. */
final class RecordBuffer {
    /** A larger batch uses a temporary buffer, so that one large value does not pin memory permanently. */
    private static final int REUSED_BYTES_MAX = 4 << 20;

    private ByteBuffer reusable = ByteBuffer.allocateDirect(256 << 10);

    static long encodedBytes(List<WalEntry> entries) {
        long bytes = 0;
        for (WalEntry entry : entries) {
            bytes += RecordHeader.recordBytes(entry.payload().length);
        }
        return bytes;
    }

    /** Returns a buffer with the encoded records, which is valid until the next call. */
    ByteBuffer encode(List<WalEntry> entries, int encodedBytes, int seed, long offset) {
        ByteBuffer target = bufferFor(encodedBytes);
        for (int batchPosition = 0; batchPosition < entries.size(); batchPosition++) {
            RecordHeader.encode(target, seed, offset + target.position(), entries.get(batchPosition), batchPosition);
        }
        return target.flip();
    }

    private ByteBuffer bufferFor(int bytes) {
        if (bytes > REUSED_BYTES_MAX) {
            return ByteBuffer.allocate(bytes);
        }
        if (bytes > reusable.capacity()) {
            reusable = ByteBuffer.allocateDirect(Math.min(REUSED_BYTES_MAX, Math.max(bytes, reusable.capacity() * 2)));
        }
        return reusable.clear();
    }
}
