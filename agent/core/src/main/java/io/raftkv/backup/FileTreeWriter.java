package io.raftkv.backup;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;

/** Writes the files of a new directory tree, fsyncing each file while the next is being written. */
final class FileTreeWriter {
    private final Disk disk;
    private final Set<Path> directories = new LinkedHashSet<>();
    private final BackgroundSync backgroundSync = new BackgroundSync();

    FileTreeWriter(Disk disk) {
        this.disk = disk;
    }

    /** Creates a new file and any missing parent directories. Closing the stream starts the file's fsync. */
    OutputStream create(Path path) throws IOException {
        disk.createDirectories(path.getParent());
        directories.add(path.getParent());
        return new SyncOnCloseStream(disk.create(path));
    }

    /**
     * Waits for the last fsync. Call this even after a failure, so that nothing writes to a directory that is being
     * deleted.
     */
    void await() throws IOException {
        backgroundSync.await();
    }

    /** Blocks until all files and directory entries are durable. */
    void finish() throws IOException {
        await();
        for (Path directory : directories) {
            disk.syncDirectory(directory);
        }
    }

    private final class SyncOnCloseStream extends OutputStream {
        private final DiskFile file;
        private long position;

        SyncOnCloseStream(DiskFile file) {
            this.file = file;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            file.write(ByteBuffer.wrap(bytes, offset, length), position);
            position += length;
        }

        @Override
        public void close() throws IOException {
            try {
                backgroundSync.start(() -> {
                    try (file) {
                        file.sync();
                    }
                });
            } catch (IOException | RuntimeException previousSyncFailure) {
                file.close();
                throw previousSyncFailure;
            }
        }
    }
}
