package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.bootstrap.DirectoryInUseException;
import io.raftkv.node.bootstrap.DirectoryLock;
import io.raftkv.node.bootstrap.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A stopped node's data directory, locked so that no agent can start on it until this object is closed. */
record LockedDataDirectory(Path path, DirectoryLock lock) implements AutoCloseable {
    private static final Path THIS_PROCESS = Path.of("/proc/self");

    /** Opens the directory with a shared lock, without modifying it. */
    static LockedDataDirectory openForReading(Disk disk, Path directory) throws IOException {
        Path path = requireDataDirectory(disk, directory);
        try {
            return new LockedDataDirectory(path, DirectoryLock.share(path));
        } catch (DirectoryInUseException e) {
            throw inUse(e);
        }
    }

    /**
     * Opens the directory with an exclusive lock. Only the owner may do so, because root would create files that the
     * agent's user cannot replace.
     */
    static LockedDataDirectory openForWriting(Disk disk, Path directory) throws IOException {
        Path path = requireDataDirectory(disk, directory);
        requireOwner(path);
        try {
            return new LockedDataDirectory(path, DirectoryLock.acquire(path));
        } catch (DirectoryInUseException e) {
            throw inUse(e);
        } catch (StartRefusedException e) {
            throw new OfflineException(AgentExitCode.FAILURE, e.reason(), e.remedy());
        }
    }

    DataDirectoryReport inspect(Disk disk) throws IOException {
        return DataDirectoryReport.of(disk, path);
    }

    /**
     * Inspects the directory without verifying digests, for commands that read every key and thereby detect corrupt
     * snapshot tables.
     */
    DataDirectoryReport inspectWithoutDigests(Disk disk) throws IOException {
        return DataDirectoryReport.withoutDigests(disk, path);
    }

    private static Path requireDataDirectory(Disk disk, Path directory) throws IOException {
        Path path = directory.toAbsolutePath().normalize();
        if (!Files.exists(path)) {
            throw new OfflineException(
                    AgentExitCode.NOT_FOUND,
                    "directory " + path + " does not exist",
                    "specify the data directory of this node: storage.data_dir, by default /var/lib/raftkv");
        }
        if (!Files.isDirectory(path)) {
            throw new OfflineException(
                    AgentExitCode.NOT_FOUND,
                    path + " is not a directory",
                    "specify the data directory, not a file in it");
        }
        boolean isDataDirectory = disk.exists(path.resolve("raft"))
                || disk.exists(path.resolve("snapshots"))
                || disk.list(path).stream().anyMatch(file -> file.toString().endsWith(".wal"));
        if (!isDataDirectory) {
            throw new OfflineException(
                    AgentExitCode.NOT_FOUND,
                    path + " is not the data directory of a node: it has neither raft/ nor snapshots/ nor *.wal",
                    "specify the data directory of this node: storage.data_dir in its configuration");
        }
        return path;
    }

    private static void requireOwner(Path path) throws IOException {
        // Compare UIDs, because a user in a container may have no name.
        Object owner = Files.getAttribute(path, "unix:uid");
        Object user = Files.getAttribute(THIS_PROCESS, "unix:uid");
        if (!owner.equals(user)) {
            String name = Files.getOwner(path).getName();
            throw new OfflineException(
                    AgentExitCode.REFUSED,
                    path + " belongs to user " + name + ", but you are " + user
                            + ". The agent could not replace files that you write",
                    "run it as the owner: sudo -u " + name + " raftkv-agent offline …");
        }
    }

    private static OfflineException inUse(DirectoryInUseException e) {
        return new OfflineException(
                AgentExitCode.IN_USE,
                e.reason(),
                "stop that agent first: systemctl stop raftkv, or stop its container. To inspect a running node, use raftkvctl status");
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
