package io.raftkv.damage;

import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A temporary directory that is on tmpfs if available. The damage tests start nodes thousands of times and only check
 * what the nodes read, so real fsyncs would only slow them down.
 */
record TmpfsDirectory(Path path) implements AutoCloseable {
    private static final Path IN_MEMORY = Path.of("/dev/shm");

    TmpfsDirectory() throws IOException {
        this(
                Files.isWritable(IN_MEMORY)
                        ? Files.createTempDirectory(IN_MEMORY, "raftkv-damage-")
                        : Files.createTempDirectory("raftkv-damage-"));
    }

    @Override
    public void close() throws IOException {
        new LocalDisk().deleteTree(path);
    }
}
