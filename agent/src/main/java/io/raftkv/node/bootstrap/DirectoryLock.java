package io.raftkv.node.bootstrap;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.StopCause;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.SystemdSandboxDiagnostics;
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
 * Locks the data directory's {@code LOCK} file while a process uses the directory. The kernel releases the lock however
 * the process exits. The file is outside {@code raft/} because an operator may have to remove that directory.
 */
public final class DirectoryLock implements AutoCloseable {
    public static final String FILE_NAME = "LOCK";

    /** The lock file's channel, or {@code null} if there is no lock file because no agent has used the directory. */
    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /** Returns a no-op lock for a directory that no other process can access. */
    static DirectoryLock noOp() {
        return new DirectoryLock(null);
    }

    /**
     * @param dataDirectory the directory; if missing, it is created and its directory entry is fsynced
     * @throws DirectoryInUseException if another process has locked the directory
     * @throws StartRefusedException if the directory is not writable
     */
    public static DirectoryLock acquire(Path dataDirectory) throws StartRefusedException {
        try {
            new LocalDisk().createDirectories(dataDirectory);
            return openAndLock(dataDirectory, false, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (AccessDeniedException e) {
            throw new StartRefusedException(
                    StopCause.DATA_INACCESSIBLE,
                    "cannot write to the data directory " + dataDirectory + ": " + e,
                    "make the agent's user its owner, for example "
                            + command("chown -R raftkv:raftkv %s", dataDirectory));
        } catch (IOException e) {
            throw new StartRefusedException(
                    StopCause.DATA_INACCESSIBLE,
                    "cannot write to the data directory " + dataDirectory + ": " + e.getMessage(),
                    SystemdSandboxDiagnostics.remedy(dataDirectory, e)
                            .orElse("check the disk that holds it (dmesg, df, mount)"));
        }
    }

    /**
     * Acquires a shared lock, which prevents agents from starting but allows other readers. Writes nothing, so that a
     * backup on a read-only mount can be inspected. A missing lock file means that no agent is running.
     *
     * @throws DirectoryInUseException if an agent has locked the directory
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

    /** Looks up a file lock's holder in Linux's {@code /proc/locks}. Used only for an error message. */
    static final class LockHolder {
        private static final Path LOCKS = Path.of("/proc/locks");
        private static final int PID = 4;
        private static final int DEVICE_AND_INODE = 5;

        private LockHolder() {}

        /** @return the holder's process ID, or empty if the kernel does not report it */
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
