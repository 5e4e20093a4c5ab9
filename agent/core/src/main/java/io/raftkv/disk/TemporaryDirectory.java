package io.raftkv.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A temporary directory that is deleted on close, or by a shutdown hook if the process exits first, for example on
 * Ctrl-C.
 */
public final class TemporaryDirectory implements Closeable {
    private final Disk disk;
    private final Path path;
    private final Thread shutdownHook = new Thread(this::removeAtExit, "temporary-directory-removal");

    private TemporaryDirectory(Disk disk, Path path) {
        this.disk = disk;
        this.path = path;
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Creates a directory in the system's temporary directory. */
    public static TemporaryDirectory create(Disk disk, String prefix) throws IOException {
        return new TemporaryDirectory(disk, Files.createTempDirectory(prefix));
    }

    /** Creates a directory in {@code parent}, which must exist. */
    public static TemporaryDirectory createIn(Path parent, Disk disk, String prefix) throws IOException {
        return new TemporaryDirectory(disk, Files.createTempDirectory(parent, prefix));
    }

    /** Returns the directory, which only the current user can access. */
    public Path path() {
        return path;
    }

    @Override
    public void close() throws IOException {
        disk.deleteTree(path);
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException shuttingDown) {
            // Shutdown has begun, and the hook will find nothing to delete.
        }
    }

    private void removeAtExit() {
        try {
            disk.deleteTree(path);
        } catch (IOException e) {
            System.err.println("could not remove " + path + ": " + e);
        }
    }
}
