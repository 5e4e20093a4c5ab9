package io.raftkv.rocks;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.util.Check;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * The checkpoint files from which a state is built. They are listed explicitly because the directory may contain other
 * files, and RocksDB would replay a stray log file.
 *
 * @param fileNames plain file names in {@code directory}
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

    /** Links or copies all files into the empty directory {@code target}. */
    public void transfer(Disk disk, Path target) throws IOException {
        for (String name : fileNames) {
            transfer(disk, directory, target, name);
        }
    }

    /**
     * Hard-links an immutable checkpoint file into another directory, or copies a mutable file. If RocksDB's manifest
     * were linked, appending to it would modify the published snapshot.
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
