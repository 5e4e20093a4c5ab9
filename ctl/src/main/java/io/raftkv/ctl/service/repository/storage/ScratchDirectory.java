package io.raftkv.ctl.service.repository.storage;

import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * A private temporary directory for large files. The kernel releases the lock on an adjacent lock file however the
 * process exits, so the next command can distinguish a killed process's leftovers from files in use.
 */
public final class ScratchDirectory implements AutoCloseable {
    private static final String PREFIX = "raftkv-drill-";
    private static final String LOCK_SUFFIX = ".lock";

    /** The lock files of this process. Closing any descriptor of a file would release the process's lock on it. */
    private static final Set<Path> OWN_LOCKS = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final Path lockFile;
    private final FileChannel lock;

    private ScratchDirectory(Path path, Path lockFile, FileChannel lock) {
        this.path = path;
        this.lockFile = lockFile;
        this.lock = lock;
    }

    /**
     * Creates a directory after deleting the directories of dead processes.
     *
     * @param parent an existing directory
     * @param cleared called for each abandoned directory
     */
    public static ScratchDirectory create(Path parent, Consumer<Path> cleared) throws IOException {
        deleteAbandoned(parent, cleared);
        while (true) {
            String name = PREFIX
                    + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
            Path lockFile = parent.resolve(name + LOCK_SUFFIX);
            OWN_LOCKS.add(lockFile.getFileName());
            FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            // Another command may have deleted the file as a leftover before it was locked.
            if (tryLock(channel) && Files.exists(lockFile)) {
                Path path = Files.createDirectory(
                        parent.resolve(name),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                return new ScratchDirectory(path, lockFile, channel);
            }
            channel.close();
        }
    }

    private static void deleteAbandoned(Path parent, Consumer<Path> cleared) throws IOException {
        try (DirectoryStream<Path> locks = Files.newDirectoryStream(parent, PREFIX + "*" + LOCK_SUFFIX)) {
            for (Path lockFile : locks) {
                if (OWN_LOCKS.contains(lockFile.getFileName())) {
                    continue;
                }
                try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.WRITE)) {
                    if (tryLock(channel)) {
                        Path abandoned = directoryOf(lockFile);
                        cleared.accept(abandoned);
                        remove(abandoned, lockFile);
                    }
                } catch (NoSuchFileException | AccessDeniedException ignored) {
                    continue;
                }
            }
        }
    }

    private static Path directoryOf(Path lockFile) {
        String name = lockFile.getFileName().toString();
        return lockFile.resolveSibling(name.substring(0, name.length() - LOCK_SUFFIX.length()));
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            FileLock held = channel.tryLock();
            return held != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    /** Deletes the lock file last, because cleanup finds the directory through it. */
    private static void remove(Path path, Path lockFile) throws IOException {
        new LocalDisk().deleteTree(path);
        Files.deleteIfExists(lockFile);
    }

    public Path path() {
        return path;
    }

    /** Deletes the directory. {@link #close} may still be called afterward. */
    public void remove() throws IOException {
        remove(path, lockFile);
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            remove();
        } finally {
            OWN_LOCKS.remove(lockFile.getFileName());
        }
    }
}
