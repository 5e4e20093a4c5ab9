package io.raftkv.rocks;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.util.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The files of a checkpoint from which a state is built, by name. The directory may contain other files, and RocksDB
 * would replay a stray log file of its own.
 *
 * @param fileNames plain names inside {@code directory}
 */
public record CheckpointFiles(Path directory, List<String> fileNames) {
    private static final String IMMUTABLE_SUFFIX = ".sst";
    private static final int COPY_BUFFER_BYTES = 64 << 10;

    public CheckpointFiles {
        fileNames = List.copyOf(fileNames);
        for (String name : fileNames) {
            Check.argument(!name.isEmpty() && name.indexOf('/') < 0, "not a plain file name: %s", name);
        }
    }

    /** Puts all files into {@code target}, an empty directory. */
    public void transfer(Disk disk, Path target) throws IOException {
        for (String name : fileNames) {
            transfer(disk, directory, target, name);
        }
    }

    /**
     * Also puts one file of a checkpoint into another directory: as a link if RocksDB never changes the file again,
     * otherwise as a copy. Through a link, appending to its manifest would change the published snapshot.
     */
    public static void transfer(Disk disk, Path from, Path to, String name) throws IOException {
        if (name.endsWith(IMMUTABLE_SUFFIX)) {
            disk.link(from.resolve(name), to.resolve(name));
            return;
        }
        try (DiskFile source = disk.openForReading(from.resolve(name));
                DiskFile target = disk.create(to.resolve(name))) {
            ByteBuffer buffer = ByteBuffer.allocate(COPY_BUFFER_BYTES);
            long position = 0;
            while (source.read(buffer.clear(), position) > 0) {
                int length = buffer.flip().remaining();
                target.write(buffer, position);
                position += length;
            }
        }
    }
}
