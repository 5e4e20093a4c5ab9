package io.raftkv.disk;

import io.raftkv.util.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A small file that is replaced atomically: after a crash, it has either the old or the new content. Supports one
 * writer at a time.
 */
public final class AtomicFile {
    /** The maximum file size, which is limited because the entire file is read into memory. */
    public static final int SIZE_BYTES_MAX = 64 << 20;

    private static final String TEMPORARY_SUFFIX = ".tmp";

    private final Disk disk;
    private final Path file;

    public AtomicFile(Disk disk, Path file) {
        this.disk = disk;
        this.file = file.toAbsolutePath();
    }

    public Path path() {
        return file;
    }

    /**
     * Replaces the content durably. The directory must exist.
     *
     * @throws IOException if any step fails, which leaves the old content in place. The exception is a failure of the
     *     final directory fsync, after which a crash may leave either content; the caller must then stop and not retry
     */
    public void write(byte[] content) throws IOException {
        Check.argument(content.length <= SIZE_BYTES_MAX, "%s bytes are too many for %s", content.length, file);
        Path temporary = file.resolveSibling(file.getFileName() + TEMPORARY_SUFFIX);
        if (disk.exists(temporary)) {
            disk.delete(temporary);
        }
        try (DiskFile opened = disk.create(temporary)) {
            opened.write(ByteBuffer.wrap(content), 0);
            opened.sync();
        }
        disk.rename(temporary, file);
        disk.syncDirectory(file.getParent());
    }

    /**
     * Fsyncs the directory and then reads the file. A process killed during {@link #write} may have left the rename
     * only in the page cache, and callers act on what they read.
     *
     * @return the durable content; empty if the file does not exist
     */
    public Optional<byte[]> read() throws IOException {
        if (!disk.exists(file)) {
            return Optional.empty();
        }
        disk.syncDirectory(file.getParent());
        return readWithoutSync();
    }

    /**
     * Reads like {@link #read} but without the fsync, so a power failure may revert the content. Intended for callers
     * that poll frequently and persist nothing.
     */
    public Optional<byte[]> readWithoutSync() throws IOException {
        try (DiskFile opened = disk.openForReading(file)) {
            long size = opened.size();
            if (size > SIZE_BYTES_MAX) {
                throw new IOException(file + " has " + size + " bytes, more than " + SIZE_BYTES_MAX);
            }
            ByteBuffer content = ByteBuffer.allocate((int) size);
            while (content.hasRemaining()) {
                if (opened.read(content, content.position()) < 0) {
                    throw new IOException(file + " became shorter while it was being read");
                }
            }
            return Optional.of(content.array());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /**
     * Deletes the file if it exists. The deletion is durable on return, even if a killed process had deleted the file
     * without an fsync.
     */
    public void delete() throws IOException {
        if (disk.exists(file)) {
            disk.delete(file);
        }
        disk.syncDirectory(file.getParent());
    }
}
