package io.raftkv.simulation;

import io.raftkv.disk.DiskFile;
import io.raftkv.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** A point-in-time copy of all files under a directory, like the copy that {@code cp -r} makes. */
record DirectoryImage(Map<String, byte[]> files) {
    static DirectoryImage of(SimulatedDisk disk, Path directory) {
        Map<String, byte[]> files = new TreeMap<>();
        collect(disk, directory, directory, files);
        return new DirectoryImage(files);
    }

    private static void collect(SimulatedDisk disk, Path root, Path directory, Map<String, byte[]> files) {
        for (Path path : disk.list(directory)) {
            if (disk.isDirectory(path)) {
                collect(disk, root, path, files);
            } else {
                try {
                    files.put(root.relativize(path).toString(), disk.content(path));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    /** Writes the files without an fsync, as a node does. A power failure can interrupt the writes. */
    void write(SimulatedDisk disk, Path directory) throws IOException {
        disk.createDirectories(directory);
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            try (DiskFile created = disk.create(directory.resolve(file.getKey()))) {
                created.write(ByteBuffer.wrap(file.getValue()), 0);
            }
        }
    }

    /** Stores the files durably, like an operator who copies them and then runs {@code sync}. */
    void place(SimulatedDisk disk, Path directory) {
        try {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                Path target = directory.resolve(file.getKey());
                disk.createDirectories(target.getParent());
                disk.place(target, file.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
