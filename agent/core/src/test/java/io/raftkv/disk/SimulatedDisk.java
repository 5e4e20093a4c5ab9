package io.raftkv.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/**
 * An in-memory file system that can lose unsynced data, as POSIX allows. File contents are lost per block, and
 * directory changes per entry. The seed and the order of the calls determine the outcome.
 *
 * <p>{@link #crash} simulates a power cut and reboot: unsynced blocks and directory changes are kept or lost according
 * to the {@link Survival}, and open files become invalid. {@link #cutPowerAt} cuts the power during a chosen operation.
 * That operation and all later modifying operations throw until {@link #crash} is called.
 */
public final class SimulatedDisk implements Disk {
    /** Selects which unsynced writes and directory changes survive a crash. */
    public enum Survival {
        NOTHING,
        EVERYTHING,
        /** Each block and each directory change survives with a probability of 50%. */
        RANDOM
    }

    /** The simulated clock's start time. Each modifying operation advances the clock by one millisecond. */
    private static final long START_MILLIS = 1_700_000_000_000L;

    private final Random random;
    private final SimulatedDirectoryTree tree = new SimulatedDirectoryTree();
    private long operations;
    private long powerCutAt = Long.MAX_VALUE;
    private long fsyncsBeforeFailure = -1;
    private long usableBytes = Long.MAX_VALUE;
    private int generation;

    public SimulatedDisk(long seed) {
        this.random = new Random(seed);
    }

    /** Returns the number of modifying operations so far: writes, fsyncs, truncations and directory changes. */
    public synchronized long operations() {
        return operations;
    }

    /** Cuts the power during the given operation. Operations are numbered from 1, as in {@link #operations}. */
    public synchronized void cutPowerAt(long operation) {
        powerCutAt = operation;
    }

    /**
     * Makes one fsync fail after the given number of successful fsyncs. The data that the failed fsync covered stays
     * readable, but a later fsync does not persist it.
     */
    public synchronized void failFsyncAfter(int successes) {
        fsyncsBeforeFailure = successes;
    }

    /** Sets the free disk space. A write that needs more space writes the bytes that fit and then fails. */
    public synchronized void setUsableBytes(long bytes) {
        usableBytes = bytes;
    }

    public synchronized void crash(Survival survival) {
        tree.crash(() -> survives(survival));
        powerCutAt = Long.MAX_VALUE;
        fsyncsBeforeFailure = -1;
        generation++;
    }

    /** Simulates a process kill without a power cut. Open files become invalid, but unsynced writes stay readable. */
    public synchronized void kill() {
        powerCutAt = Long.MAX_VALUE;
        fsyncsBeforeFailure = -1;
        generation++;
    }

    private boolean survives(Survival survival) {
        return switch (survival) {
            case NOTHING -> false;
            case EVERYTHING -> true;
            case RANDOM -> random.nextBoolean();
        };
    }

    /** Returns the file's current content, including unsynced writes. */
    public synchronized byte[] content(Path file) throws IOException {
        return tree.file(file).content();
    }

    /** Creates or replaces a file durably, to simulate an operator's change or corruption. */
    public synchronized void place(Path file, byte[] content) {
        SimulatedInode inode = new SimulatedInode(now());
        inode.write(content, content.length, 0, now());
        inode.force();
        tree.place(file, inode, now());
    }

    @Override
    public synchronized DiskFile create(Path file) throws IOException {
        SimulatedInode inode = new SimulatedInode(now());
        change(() -> tree.add(file, inode, now()));
        return new SimulatedFile(this, inode, generation, true);
    }

    @Override
    public synchronized DiskFile openForWriting(Path file) throws IOException {
        return new SimulatedFile(this, tree.file(file), generation, true);
    }

    @Override
    public synchronized DiskFile openForReading(Path file) throws IOException {
        return new SimulatedFile(this, tree.file(file), generation, false);
    }

    @Override
    public synchronized boolean exists(Path path) {
        return tree.find(path) != null;
    }

    @Override
    public synchronized void createDirectories(Path directory) throws IOException {
        Deque<Path> missing = new ArrayDeque<>();
        Path present = directory.toAbsolutePath();
        for (; !isDirectory(present); present = present.getParent()) {
            missing.push(present);
        }
        if (present.getParent() != null) {
            syncDirectory(present.getParent());
        }
        for (Path path : missing) {
            createDirectoryWithoutSync(path);
            syncDirectory(path.getParent());
        }
    }

    /** Creates a directory like {@code mkdir}. It is durable only after an fsync of its parent. */
    public synchronized void createDirectoryWithoutSync(Path directory) throws IOException {
        change(() -> tree.makeDirectory(directory, now()));
    }

    @Override
    public synchronized List<Path> list(Path directory) {
        return tree.list(directory);
    }

    @Override
    public synchronized boolean isDirectory(Path path) {
        return tree.find(path) instanceof SimulatedDirectoryTree.Directory;
    }

    @Override
    public synchronized FileTime lastModified(Path path) throws IOException {
        return tree.require(path).modified();
    }

    @Override
    public synchronized boolean isSameFile(Path one, Path other) throws IOException {
        return tree.require(one) == tree.require(other);
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        change(() -> tree.rename(from, to, now()));
    }

    @Override
    public synchronized void link(Path existing, Path link) throws IOException {
        change(() -> tree.add(link, tree.file(existing), now()));
    }

    @Override
    public synchronized void delete(Path path) throws IOException {
        change(() -> tree.remove(path, now()));
    }

    @Override
    public synchronized void deleteTree(Path directory) throws IOException {
        if (!exists(directory)) {
            return;
        }
        for (Path child : list(directory)) {
            deleteTree(child);
        }
        delete(directory);
    }

    @Override
    public synchronized void syncDirectory(Path directory) throws IOException {
        tree.directory(directory);
        try {
            beforeFsync();
        } catch (FsyncFailed e) {
            tree.forgetUnsynced(directory);
            throw e;
        }
        tree.force(directory);
    }

    @Override
    public synchronized long usableBytes(Path path) {
        return usableBytes;
    }

    synchronized int read(SimulatedFile file, byte[] target, long position) throws IOException {
        requireOpen(file);
        return file.inode().read(target, position);
    }

    synchronized void write(SimulatedFile file, byte[] source, long position) throws IOException {
        requireOpen(file);
        countOperationOrCutPower(() -> file.inode().write(source, random.nextInt(source.length + 1), position, now()));
        long growth = Math.max(0, position + source.length - file.inode().size());
        if (growth > usableBytes) {
            file.inode().write(source, (int) Math.max(0, source.length - growth + usableBytes), position, now());
            usableBytes = 0;
            throw new IOException("No space left on device");
        }
        usableBytes -= usableBytes == Long.MAX_VALUE ? 0 : growth;
        file.inode().write(source, source.length, position, now());
    }

    synchronized void force(SimulatedFile file) throws IOException {
        requireOpen(file);
        try {
            beforeFsync();
        } catch (FsyncFailed e) {
            file.inode().forgetUnsynced();
            throw e;
        }
        file.inode().force();
    }

    synchronized void truncate(SimulatedFile file, long sizeBytes) throws IOException {
        requireOpen(file);
        countOperationOrCutPower(() -> {});
        file.inode().truncate(sizeBytes, now());
    }

    synchronized long size(SimulatedFile file) throws IOException {
        requireOpen(file);
        return file.inode().size();
    }

    private interface DirectoryChange {
        void make() throws IOException;
    }

    private void change(DirectoryChange change) throws IOException {
        countOperationOrCutPower(() -> {});
        change.make();
    }

    private FileTime now() {
        return FileTime.fromMillis(START_MILLIS + operations);
    }

    private void beforeFsync() throws IOException {
        countOperationOrCutPower(() -> {});
        if (fsyncsBeforeFailure >= 0 && fsyncsBeforeFailure-- == 0) {
            throw new FsyncFailed();
        }
    }

    private void countOperationOrCutPower(Runnable partialEffect) throws IOException {
        operations++;
        if (operations == powerCutAt) {
            partialEffect.run();
        }
        if (operations >= powerCutAt) {
            throw new PowerCut();
        }
    }

    private void requireOpen(SimulatedFile file) throws IOException {
        if (file.generation() != generation || file.closed()) {
            throw new IOException("this file was open before the power cut, or is closed");
        }
    }

    /** Thrown by every modifying operation from a power cut until {@link #crash} is called. */
    public static final class PowerCut extends IOException {
        private static final long serialVersionUID = 1L;

        PowerCut() {
            super("power cut");
        }
    }

    /** An injected fsync failure. */
    public static final class FsyncFailed extends IOException {
        private static final long serialVersionUID = 1L;

        FsyncFailed() {
            super("Input/output error");
        }
    }
}
