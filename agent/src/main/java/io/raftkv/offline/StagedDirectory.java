package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.DirectoryInUseException;
import io.raftkv.node.bootstrap.DirectoryLock;
import io.raftkv.node.bootstrap.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Creates a data directory atomically, by renaming it into place once it is complete and fsynced. A new run replaces a
 * killed process's leftovers, but not a directory that a running process is still creating.
 */
final class StagedDirectory {
    private static final String PART_SUFFIX = ".part";

    private final Disk disk;
    private final Path path;

    private StagedDirectory(Disk disk, Path path) {
        this.disk = disk;
        this.path = path;
    }

    /** Writes the content. */
    interface ContentWriter {
        void writeTo(Path directory) throws IOException;
    }

    /** @throws OfflineException if the target is occupied or its parent does not exist */
    static StagedDirectory of(Disk disk, Path target) throws IOException {
        Path path = target.toAbsolutePath().normalize();
        if (path.getParent() == null || !disk.isDirectory(path.getParent())) {
            throw new OfflineException(
                    AgentExitCode.NOT_FOUND, "directory " + path.getParent() + " does not exist", "create it first");
        }
        boolean free =
                !disk.exists(path) || disk.isDirectory(path) && disk.list(path).isEmpty();
        if (!free) {
            throw new OfflineException(
                    AgentExitCode.REFUSED,
                    path + " already exists and is not empty",
                    "move it away, or choose a directory that does not exist yet");
        }
        if (disk.exists(path) && device(path) != device(path.getParent())) {
            throw new OfflineException(
                    AgentExitCode.REFUSED,
                    path + " is a mount point, so a new directory cannot be renamed to it",
                    "choose a directory inside it");
        }
        return new StagedDirectory(disk, path);
    }

    private static long device(Path path) throws IOException {
        return (Long) Files.getAttribute(path, "unix:dev");
    }

    Path path() {
        return path;
    }

    /**
     * Creates the directory durably, with access restricted to the current user.
     *
     * @throws OfflineException if another process is already creating it
     */
    void create(ContentWriter content) throws IOException {
        Path part = path.resolveSibling(path.getFileName() + PART_SUFFIX);
        // Stage in a subdirectory, so that the lock file does not end up in the new directory.
        Path staged = part.resolve(path.getFileName());
        try (DirectoryLock ignored = lock(part)) {
            requireOnlyLeftovers(part, staged);
            try {
                disk.deleteTree(staged);
                disk.createDirectories(staged);
                Files.setPosixFilePermissions(staged, PosixFilePermissions.fromString("rwx------"));
                content.writeTo(staged);
                disk.rename(staged, path);
                disk.syncDirectory(path.getParent());
            } finally {
                disk.deleteTree(part);
            }
        }
    }

    /** Ensures that only an earlier run's leftovers get deleted, and not, for example, the archive being unpacked. */
    private void requireOnlyLeftovers(Path part, Path staged) throws IOException {
        for (Path entry : disk.list(part)) {
            if (!entry.equals(staged) && !entry.getFileName().toString().equals(DirectoryLock.FILE_NAME)) {
                throw new OfflineException(
                        AgentExitCode.REFUSED,
                        part + " is needed as a temporary directory for " + path + ", but it contains "
                                + entry.getFileName(),
                        "choose another directory, or move " + part + " away");
            }
        }
    }

    private DirectoryLock lock(Path part) throws OfflineException {
        try {
            return DirectoryLock.acquire(part);
        } catch (DirectoryInUseException e) {
            throw new OfflineException(
                    AgentExitCode.IN_USE,
                    "another process is already creating " + path + ": " + e.reason(),
                    "wait, or choose another directory");
        } catch (StartRefusedException e) {
            throw new OfflineException(AgentExitCode.FAILURE, e.reason(), e.remedy());
        }
    }
}
