package io.raftkv.datadir;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;

/** A local disk on which one chosen rename fails. To simulate a killed process, all later changes can fail as well. */
final class FailingRenames implements Disk {
    private final Disk disk = new LocalDisk();
    private final int failingRename;
    private final boolean kills;
    private int renames;

    /** @param failingRename the number of the rename that fails, starting at 1 */
    FailingRenames(int failingRename) {
        this(failingRename, false);
    }

    private FailingRenames(int failingRename, boolean kills) {
        this.failingRename = failingRename;
        this.kills = kills;
    }

    /** Returns a disk on which the given rename and all later changes fail. */
    static FailingRenames killedBefore(int rename) {
        return new FailingRenames(rename, true);
    }

    /** Returns whether the chosen rename has been attempted. */
    boolean isReached() {
        return renames >= failingRename;
    }

    private void requireAlive() throws IOException {
        if (kills && isReached()) {
            throw new IOException("killed");
        }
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
        requireAlive();
        renames++;
        requireAlive();
        if (renames == failingRename) {
            throw new IOException("rename " + renames + " made to fail");
        }
        disk.rename(from, to);
    }

    @Override
    public DiskFile create(Path file) throws IOException {
        requireAlive();
        return disk.create(file);
    }

    @Override
    public DiskFile openForWriting(Path file) throws IOException {
        return disk.openForWriting(file);
    }

    @Override
    public DiskFile openForReading(Path file) throws IOException {
        return disk.openForReading(file);
    }

    @Override
    public boolean exists(Path path) throws IOException {
        return disk.exists(path);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        requireAlive();
        disk.createDirectories(directory);
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public boolean isDirectory(Path path) throws IOException {
        return disk.isDirectory(path);
    }

    @Override
    public void link(Path existing, Path link) throws IOException {
        requireAlive();
        disk.link(existing, link);
    }

    @Override
    public void delete(Path path) throws IOException {
        requireAlive();
        disk.delete(path);
    }

    @Override
    public void deleteTree(Path directory) throws IOException {
        requireAlive();
        disk.deleteTree(directory);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        disk.syncDirectory(directory);
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        return disk.usableBytes(path);
    }
}
