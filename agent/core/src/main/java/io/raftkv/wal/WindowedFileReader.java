package io.raftkv.wal;

import io.raftkv.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads a file sequentially through a buffer, so that memory use is independent of file size. The buffer exists only
 * from the first read until {@link #release}, because many segments are open at once. Not thread-safe.
 */
final class WindowedFileReader {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final ByteBuffer NONE = ByteBuffer.allocate(0);

    private final DiskFile file;
    private final long size;
    private final int bufferBytes;
    private ByteBuffer buffer = NONE;
    private long bufferStart;

    WindowedFileReader(DiskFile file) throws IOException {
        this.file = file;
        this.size = file.size();
        this.bufferBytes = (int) Math.min(size, BUFFER_BYTES);
    }

    long size() {
        return size;
    }

    /** Returns the current buffer's size. */
    int heldBytes() {
        return buffer.capacity();
    }

    /** Releases the buffer. The next read allocates another. */
    void release() {
        buffer = NONE;
        bufferStart = 0;
    }

    /**
     * Returns a buffer whose remaining bytes start at {@code offset}. It is valid until the next call, and is shorter
     * than requested only at the end of the file.
     */
    ByteBuffer read(long offset, int length) throws IOException {
        int wanted = (int) Math.min(length, Math.max(0, size - offset));
        if (offset < bufferStart || offset + wanted > bufferStart + buffer.limit()) {
            fill(offset, wanted);
        }
        int start = (int) (offset - bufferStart);
        int available = Math.max(0, Math.min(wanted, buffer.limit() - start));
        return buffer.duplicate().limit(start + available).position(start);
    }

    private void fill(long offset, int wanted) throws IOException {
        if (wanted > buffer.capacity()) {
            buffer = ByteBuffer.allocate(Math.max(wanted, bufferBytes));
        } else if (buffer.capacity() > bufferBytes && wanted <= bufferBytes) {
            buffer = ByteBuffer.allocate(bufferBytes);
        }
        buffer.clear();
        bufferStart = offset;
        while (buffer.hasRemaining() && file.read(buffer, offset + buffer.position()) > 0) {
            continue;
        }
        buffer.flip();
    }
}
