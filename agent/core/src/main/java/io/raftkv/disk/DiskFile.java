package io.raftkv.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file. Positional reads may run concurrently with each other and with one writer. */
public interface DiskFile extends Closeable {
    /** Reads into {@code target} from {@code position}; returns the bytes read, -1 at the end of the file. */
    int read(ByteBuffer target, long position) throws IOException;

    /** Writes all of {@code source} at {@code position}, extending the file where needed. */
    void write(ByteBuffer source, long position) throws IOException;

    /**
     * Syncs the content and size to stable storage (fdatasync).
     *
     * @throws FsyncFailedException if the sync fails, after which the caller must stop using the file
     */
    void sync() throws IOException;

    void truncate(long sizeBytes) throws IOException;

    long size() throws IOException;
}
