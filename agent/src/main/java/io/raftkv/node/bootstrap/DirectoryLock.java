package io.raftkv.node.bootstrap;

import io.raftkv.disk.LocalDisk;
import io.raftkv.util.ServiceSandbox;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/**
 * {@code LOCK} in the data directory, held while a process uses it. The kernel releases it when the process ends,
 * however it ends. The file is next to {@code raft/}, not in it, because an operator may have to remove {@code raft/}.
 */
public final class DirectoryLock implements AutoCloseable {
    public static final String FILE_NAME = "LOCK";

    /** {@code null} for a directory without a lock file, which no agent has ever used. */
    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /** Locks nothing: for a directory that no other process can reach. */
    static DirectoryLock noOp() {
        return new DirectoryLock(null);
    }

    /**
     * @param dataDirectory created, and its name forced, where it does not exist
     * @throws DirectoryInUseException if another process uses it
     * @throws StartRefusedException if this process may not write there
     */
    public static DirectoryLock acquire(Path dataDirectory) throws StartRefusedException {
        try {
            new LocalDisk().createDirectories(dataDirectory);
            return openAndLock(dataDirectory, false, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (AccessDeniedException e) {
            throw new StartRefusedException(
                    "cannot write to the data directory " + dataDirectory + ": " + e,
                    "make the agent's user its owner, for example chown -R raftkv:raftkv " + dataDirectory);
        } catch (IOException e) {
            throw new StartRefusedException(
                    "cannot write to the data directory " + dataDirectory + ": " + e.getMessage(),
                    ServiceSandbox.remedy(dataDirectory, e).orElse("check the disk that holds it (dmesg, df, mount)"));
        }
    }

    /**
     * For processes that only read: keeps agents from starting, but lets other readers in. Writes nothing, so that a
     * backup that is mounted read-only can be examined. Without a lock file, there is no agent either.
     *
     * @throws DirectoryInUseException if an agent uses it
     * @throws IOException if the lock file cannot be read
     */
    public static DirectoryLock share(Path dataDirectory) throws DirectoryInUseException, IOException {
        try {
            return openAndLock(dataDirectory, true, StandardOpenOption.READ);
        } catch (NoSuchFileException neverUsed) {
            return new DirectoryLock(null);
        }
    }

    private static DirectoryLock openAndLock(Path dataDirectory, boolean shared, OpenOption... options)
            throws DirectoryInUseException, IOException {
        Path file = dataDirectory.resolve(FILE_NAME);
        FileChannel channel = FileChannel.open(file, options);
        if (tryLock(channel, shared)) {
            return new DirectoryLock(channel);
        }
        Optional<Long> holder = LockHolder.of(file);
        channel.close();
        throw new DirectoryInUseException(dataDirectory, holder);
    }

    private static boolean tryLock(FileChannel channel, boolean shared) throws IOException {
        try {
            FileLock lock = channel.tryLock(0, Long.MAX_VALUE, shared);
            return lock != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }

    /** Who holds a lock on a file, as Linux lists it in {@code /proc/locks}. Only used in a message. */
    static final class LockHolder {
        private static final Path LOCKS = Path.of("/proc/locks");
        private static final int PID = 4;
        private static final int DEVICE_AND_INODE = 5;

        private LockHolder() {}

        /** @return its process id; empty if the kernel does not say */
        static Optional<Long> of(Path file) {
            try {
                String inode = ":" + Files.getAttribute(file, "unix:ino");
                for (String line : Files.readAllLines(LOCKS)) {
                    List<String> fields = List.of(line.strip().split("\\s+"));
                    boolean isPosix =
                            fields.size() > DEVICE_AND_INODE && fields.get(1).equals("POSIX");
                    if (isPosix && fields.get(DEVICE_AND_INODE).endsWith(inode)) {
                        return Optional.of(Long.parseLong(fields.get(PID))).filter(pid -> pid > 0);
                    }
                }
            } catch (IOException | RuntimeException unavailable) {
                return Optional.empty();
            }
            return Optional.empty();
        }
    }
}
