package io.raftkv.wal;

import io.raftkv.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A file read front to back through a buffer, so that memory does not grow with the file. The buffer is there from
 * the first read until {@link #release}: a log has many files open at a time. One thread.
 */
final class FileWindow {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final ByteBuffer NONE = ByteBuffer.allocate(0);

    private final DiskFile file;
    private final long size;
    private final int bufferBytes;
    private ByteBuffer buffer = NONE;
    private long bufferStart;

    FileWindow(DiskFile file) throws IOException {
        this.file = file;
        this.size = file.size();
        this.bufferBytes = (int) Math.min(size, BUFFER_BYTES);
    }

    long size() {
        return size;
    }

    /** Of memory, now. */
    int heldBytes() {
        return buffer.capacity();
    }

    /** Lets go of the buffer; the next read makes another one. */
    void release() {
        buffer = NONE;
        bufferStart = 0;
    }

    /**
     * @return the bytes at {@code offset}, position to limit, valid until the next call; fewer than asked only at
     *     the end of the file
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
