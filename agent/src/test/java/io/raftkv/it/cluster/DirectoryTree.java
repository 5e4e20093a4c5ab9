package io.raftkv.it.cluster;

import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** Deletes directories recursively, like {@code rm -rf}. */
public final class DirectoryTree {
    private DirectoryTree() {}

    /** Deletes a directory and its contents. Does nothing if the directory does not exist. */
    public static void delete(Path directory) {
        try {
            new LocalDisk().deleteTree(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
