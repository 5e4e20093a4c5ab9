package io.raftkv.ctl.testing.power;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The content of a directory tree.
 *
 * @param files each file's bytes as ISO 8859-1 text, so that they can be compared
 */
record DiskImage(Path root, SortedSet<Path> directories, SortedMap<Path, String> files) {
    static DiskImage read(Disk disk, Path root) throws IOException {
        DiskImage image = new DiskImage(root, new TreeSet<>(), new TreeMap<>());
        image.add(disk, root);
        return image;
    }

    private void add(Disk disk, Path path) throws IOException {
        if (disk.isDirectory(path)) {
            directories.add(path);
            for (Path child : disk.list(path)) {
                add(disk, child);
            }
            return;
        }
        try (DiskFile file = disk.openForReading(path)) {
            ByteBuffer content = ByteBuffer.allocate((int) file.size());
            while (content.hasRemaining()) {
                file.read(content, content.position());
            }
            files.put(path, new String(content.array(), StandardCharsets.ISO_8859_1));
        }
    }

    SimulatedDisk toSimulatedDisk(long seed) throws IOException {
        SimulatedDisk disk = new SimulatedDisk(seed);
        for (Path directory : directories) {
            disk.createDirectories(directory);
        }
        files.forEach((path, content) -> disk.place(path, content.getBytes(StandardCharsets.ISO_8859_1)));
        return disk;
    }

    /** Replaces the real directory tree. */
    void restore() throws IOException {
        new LocalDisk().deleteTree(root);
        for (Path directory : directories) {
            Files.createDirectory(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        for (Map.Entry<Path, String> file : files.entrySet()) {
            Files.writeString(file.getKey(), file.getValue(), StandardCharsets.ISO_8859_1);
            Files.setPosixFilePermissions(file.getKey(), PosixFilePermissions.fromString("rw-------"));
        }
    }
}
