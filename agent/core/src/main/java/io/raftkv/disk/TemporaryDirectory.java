package io.raftkv.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A temporary directory. It is deleted when this is closed, or when the process ends before that, for example by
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

    /** In the system's directory for such. */
    public static TemporaryDirectory create(Disk disk, String prefix) throws IOException {
        return new TemporaryDirectory(disk, Files.createTempDirectory(prefix));
    }

    /** @param parent exists */
    public static TemporaryDirectory createIn(Path parent, Disk disk, String prefix) throws IOException {
        return new TemporaryDirectory(disk, Files.createTempDirectory(parent, prefix));
    }

    /** Open to nobody but this user. */
    public Path path() {
        return path;
    }

    @Override
    public void close() throws IOException {
        disk.deleteTree(path);
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException shuttingDown) {
            // It runs already, and finds nothing.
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
