package io.raftkv.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;

/** A file system. Implementations are safe for use by many threads; a single {@code DiskFile} has its own rules. */
public interface Disk {
    /** Creates a file that must not exist yet, for reading and writing. Durable only after a directory force. */
    DiskFile create(Path file) throws IOException;

    /** Opens an existing file for reading and writing. */
    DiskFile openForWriting(Path file) throws IOException;

    /** Opens an existing file for reading. */
    DiskFile openForReading(Path file) throws IOException;

    boolean exists(Path path) throws IOException;

    /**
     * Creates a directory and its missing parents. All their names are durable when this returns, even if a killed
     * process had created some of them without a force.
     */
    void createDirectories(Path directory) throws IOException;

    /** The direct children of a directory, sorted by name; empty when the directory does not exist. */
    List<Path> list(Path directory) throws IOException;

    boolean isDirectory(Path path) throws IOException;

    /** When the content of a file, or the entries of a directory, last changed. */
    FileTime lastModified(Path path) throws IOException;

    /** Whether both names lead to one file. Both must exist. */
    boolean isSameFile(Path one, Path other) throws IOException;

    /** Renames atomically, replacing an existing target. Durable only after forcing the directories of both. */
    void rename(Path from, Path to) throws IOException;

    /** Gives an existing file a second name. Durable only after a directory force. */
    void link(Path existing, Path link) throws IOException;

    /** Deletes a file or an empty directory. Durable only after a directory force. */
    void delete(Path path) throws IOException;

    /** Deletes a directory with all that is in it, if it exists; symbolic links are removed, never followed. */
    void deleteTree(Path directory) throws IOException;

    /**
     * Forces the entries of a directory: what was created, renamed or deleted in it.
     *
     * @throws ForceFailedException if that failed; final, as for {@link DiskFile#force}
     */
    void syncDirectory(Path directory) throws IOException;

    /** Bytes that this process may still write on the file system that holds {@code path}. */
    long usableBytes(Path path) throws IOException;

    /** An open file. Positioned reads may run beside each other and beside one writer. */
    public interface DiskFile extends Closeable {
        /** Reads into {@code target} from {@code position}; returns the bytes read, -1 at the end of the file. */
        int read(ByteBuffer target, long position) throws IOException;

        /** Writes all of {@code source} at {@code position}, extending the file where needed. */
        void write(ByteBuffer source, long position) throws IOException;

        /**
         * Forces content and size to stable storage (fdatasync).
         *
         * @throws ForceFailedException if that failed; final: the caller must stop using the file
         */
        void force() throws IOException;

        void truncate(long sizeBytes) throws IOException;

        long size() throws IOException;
    }

    /**
     * A force failed. From now on, nobody knows which parts of the file are on disk: the kernel may treat data that it
     * could not write as written, so a second force would succeed and prove nothing. The caller must stop, and must not
     * try again.
     */
    public final class ForceFailedException extends IOException {
        private static final long serialVersionUID = 1L;

        /** @param path the file or directory that was forced */
        public ForceFailedException(Path path, IOException cause) {
            super("could not fsync " + path + ": " + cause.getMessage(), cause);
        }

        /** Whether a failure was caused by a failed force. */
        public static boolean isBehind(Throwable failure) {
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof ForceFailedException) {
                    return true;
                }
            }
            return false;
        }
    }
}
