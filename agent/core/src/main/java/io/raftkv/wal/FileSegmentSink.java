package io.raftkv.wal;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Writes exported segments to files in a directory, and fsyncs each completed file. The caller must fsync the
 * directory.
 */
public final class FileSegmentSink implements SegmentSink, Closeable {
    /** Callers write one small record at a time. */
    private static final int BUFFER_BYTES = 256 << 10;

    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final Disk disk;
    private final Path directory;
    private DiskFile file;
    private long sizeBytes;

    public FileSegmentSink(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    @Override
    public void begin(String fileName) throws IOException {
        file = disk.create(directory.resolve(fileName));
        sizeBytes = 0;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        if (bytes.remaining() > buffer.remaining()) {
            flush();
        }
        if (bytes.remaining() > buffer.remaining()) {
            append(bytes);
        } else {
            buffer.put(bytes);
        }
    }

    private void flush() throws IOException {
        append(buffer.flip());
        buffer.clear();
    }

    private void append(ByteBuffer bytes) throws IOException {
        int length = bytes.remaining();
        file.write(bytes, sizeBytes);
        sizeBytes += length;
    }

    @Override
    public void end() throws IOException {
        flush();
        file.sync();
        close();
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
            file = null;
        }
    }
}
