package io.raftkv.wal;

import java.nio.ByteBuffer;
import java.util.List;

/** The encoded form of one batch, in memory outside the heap that is used again and again. One thread. */
final class RecordBuffer {
    /** A larger batch gets a buffer of its own, so that one big value does not keep its memory for ever. */
    private static final int REUSED_BYTES_MAX = 4 << 20;

    private ByteBuffer reusable = ByteBuffer.allocateDirect(256 << 10);

    static long encodedBytes(List<WalEntry> entries) {
        long bytes = 0;
        for (WalEntry entry : entries) {
            bytes += RecordHeader.recordBytes(entry.payload().length);
        }
        return bytes;
    }

    /** @return the records, position to limit, valid until the next call */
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
