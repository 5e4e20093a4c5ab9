package io.raftkv.wal;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Wraps a simulated disk to count open files and bytes read, and to inject faults into reads. All reads are short. */
final class MonitoredDisk implements Disk {
    /** A file system may return fewer bytes than requested. This limit is not aligned with any record. */
    private static final int READ_BYTES_MAX = 1021;

    /** Runs before a file is accessed, and may throw to fail the access. */
    interface Hook {
        void run(Path file) throws IOException;
    }

    private final SimulatedDisk disk;
    private final Set<DiskFile> openFiles = ConcurrentHashMap.newKeySet();
    private Hook beforeOpen = file -> {};
    private Hook beforeRead = file -> {};
    private long readBytes;

    MonitoredDisk(SimulatedDisk disk) {
        this.disk = disk;
    }

    int openFiles() {
        return openFiles.size();
    }

    long readBytes() {
        return readBytes;
    }

    void beforeOpenForReading(Hook hook) {
        beforeOpen = hook;
    }

    void beforeRead(Hook hook) {
        beforeRead = hook;
    }

    @Override
    public DiskFile create(Path file) throws IOException {
        return monitor(file, disk.create(file));
    }

    @Override
    public DiskFile openForWriting(Path file) throws IOException {
        return monitor(file, disk.openForWriting(file));
    }

    @Override
    public DiskFile openForReading(Path file) throws IOException {
        beforeOpen.run(file);
        return monitor(file, disk.openForReading(file));
    }

    private DiskFile monitor(Path path, DiskFile file) {
        DiskFile monitored = new MonitoredFile(path, file);
        openFiles.add(monitored);
        return monitored;
    }

    @Override
    public boolean exists(Path path) {
        return disk.exists(path);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        disk.createDirectories(directory);
    }

    @Override
    public List<Path> list(Path directory) {
        return disk.list(directory);
    }

    @Override
    public boolean isDirectory(Path path) {
        return disk.isDirectory(path);
    }

    @Override
    public FileTime lastModified(Path path) throws IOException {
        return disk.lastModified(path);
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return disk.isSameFile(one, other);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void link(Path existing, Path link) throws IOException {
        disk.link(existing, link);
    }

    @Override
    public void delete(Path path) throws IOException {
        disk.delete(path);
    }

    @Override
    public void deleteTree(Path directory) throws IOException {
        disk.deleteTree(directory);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        disk.syncDirectory(directory);
    }

    @Override
    public long usableBytes(Path path) {
        return disk.usableBytes(path);
    }

    private final class MonitoredFile implements DiskFile {
        private final Path path;
        private final DiskFile file;

        MonitoredFile(Path path, DiskFile file) {
            this.path = path;
            this.file = file;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            beforeRead.run(path);
            ByteBuffer part = target.slice(target.position(), Math.min(target.remaining(), READ_BYTES_MAX));
            int count = file.read(part, position);
            target.position(target.position() + part.position());
            readBytes += part.position();
            return count;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            file.write(source, position);
        }

        @Override
        public void sync() throws IOException {
            file.sync();
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            file.truncate(sizeBytes);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void close() throws IOException {
            openFiles.remove(this);
            file.close();
        }
    }
}
