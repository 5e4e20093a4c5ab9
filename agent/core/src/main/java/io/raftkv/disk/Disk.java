package io.raftkv.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;

/** A file system abstraction. Implementations are thread-safe; {@link DiskFile} has its own concurrency rules. */
public interface Disk {
    /** Creates a new file for reading and writing. It is durable only after a directory fsync. */
    DiskFile create(Path file) throws IOException;

    /** Opens an existing file for reading and writing. */
    DiskFile openForWriting(Path file) throws IOException;

    /** Opens an existing file for reading. */
    DiskFile openForReading(Path file) throws IOException;

    boolean exists(Path path) throws IOException;

    /**
     * Creates a directory and any missing parents. All are durable on return, even if a killed process had created some
     * without an fsync.
     */
    void createDirectories(Path directory) throws IOException;

    /** Returns a directory's direct children sorted by name, or an empty list if it does not exist. */
    List<Path> list(Path directory) throws IOException;

    boolean isDirectory(Path path) throws IOException;

    /** Returns the time at which a file's content or a directory's entries last changed. */
    FileTime lastModified(Path path) throws IOException;

    /** Returns whether two existing paths refer to the same file. */
    boolean isSameFile(Path one, Path other) throws IOException;

    /**
     * Renames atomically, replacing an existing target. The rename is durable only after both directories are fsynced.
     */
    void rename(Path from, Path to) throws IOException;

    /** Creates a hard link. It is durable only after a directory fsync. */
    void link(Path existing, Path link) throws IOException;

    /** Deletes a file or an empty directory. The deletion is durable only after a directory fsync. */
    void delete(Path path) throws IOException;

    /** Deletes a directory recursively, if it exists. Symbolic links are removed, never followed. */
    void deleteTree(Path directory) throws IOException;

    /**
     * Fsyncs a directory, making the creations, renames and deletions in it durable.
     *
     * @throws FsyncFailedException if the fsync fails; it must not be retried, as with {@link DiskFile#sync}
     */
    void syncDirectory(Path directory) throws IOException;

    /** Returns the bytes available to this process on the file system that contains {@code path}. */
    long usableBytes(Path path) throws IOException;
}
