package io.raftkv.it.disk;

import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An ext4 file system on a loop device, mounted at a node's data directory. Close it after the node has stopped. A
 * shutdown hook unmounts it if the test run is aborted.
 */
public final class LoopDisk implements AutoCloseable {
    /** {@code FS_IOC_SHUTDOWN} of {@code linux/fs.h}, with {@code FS_SHUTDOWN_FLAGS_NOLOGFLUSH}. */
    private static final String SHUTDOWN =
            "open(my $d, '<', $ARGV[0]) or die $!; my $flags = pack('L', 2); ioctl($d, 0x8004587d, $flags) or die $!;";

    private static final String FILLER = "filler";

    private final Path mountPoint;
    private Path image;
    private int generation = 1;
    private final Thread shutdownHook = new Thread(this::unmountLazily);
    private boolean mounted;

    private LoopDisk(Path image, Path mountPoint) {
        this.image = image;
        this.mountPoint = mountPoint;
    }

    /** Creates and mounts a disk for a node that has not started yet. */
    public static LoopDisk under(TestNode node, int sizeMebibytes) {
        SystemCommand.requireRoot();
        try {
            Files.createDirectories(node.data());
            Path image = image(node.data(), 1);
            SystemCommand.run("truncate", "-s", sizeMebibytes + "M", image.toString());
            // Reserve no blocks, because the test runs as root and could use them, unlike a normal agent.
            SystemCommand.run(
                    "mkfs.ext4",
                    "-q",
                    "-F",
                    "-m",
                    "0",
                    "-E",
                    "lazy_itable_init=0,lazy_journal_init=0",
                    image.toString());
            LoopDisk disk = new LoopDisk(image, node.data());
            Runtime.getRuntime().addShutdownHook(disk.shutdownHook);
            disk.mount();
            return disk;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Simulates a power failure. Unsynced data is lost, and all further calls on open files fail. */
    public void cutPower() {
        SystemCommand.run("perl", "-e", SHUTDOWN, mountPoint.toString());
    }

    /** Aborts the file system, as the kernel does after an error. Writes fail, and reads continue to work. */
    public void becomeReadOnly() {
        SystemCommand.run("mount", "-o", "remount,abort", mountPoint.toString());
    }

    /**
     * Remounts the file system, as after a reboot. No process may have files open on it.
     *
     * <p>This method mounts a copy of the image. A process that has created a mount namespace in the meantime keeps the
     * failed file system alive, and the kernel would reuse that file system for the same image.
     */
    public void mountAgain() {
        unmount();
        Path before = image;
        generation++;
        image = image(mountPoint, generation);
        SystemCommand.run("cp", "--sparse=always", before.toString(), image.toString());
        delete(before);
        mount();
    }

    private static Path image(Path mountPoint, int generation) {
        return mountPoint.resolveSibling("disk-" + generation + ".img");
    }

    public void mountReadOnly() {
        mountAgain();
        SystemCommand.run("mount", "-o", "remount,ro", mountPoint.toString());
    }

    /** Fills the disk until only {@code bytes} are free. */
    public void fillLeaving(long bytes) {
        try {
            long free = Files.getFileStore(mountPoint).getUsableSpace();
            if (free > bytes) {
                Path filler = mountPoint.resolve(FILLER);
                long size = Files.exists(filler) ? Files.size(filler) : 0;
                SystemCommand.run("fallocate", "-l", Long.toString(size + free - bytes), filler.toString());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Frees the disk space that {@link #fillLeaving} allocated. */
    public void freeSpace() {
        delete(mountPoint.resolve(FILLER));
    }

    private void mount() {
        SystemCommand.run("mount", "-t", "ext4", "-o", "loop", image.toString(), mountPoint.toString());
        mounted = true;
    }

    /** Unmounting also detaches the loop device. */
    private void unmount() {
        SystemCommand.run("umount", mountPoint.toString());
        mounted = false;
    }

    private void unmountLazily() {
        if (mounted) {
            SystemCommand.run("umount", "-l", mountPoint.toString());
            mounted = false;
        }
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
        unmountLazily();
        delete(image);
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
