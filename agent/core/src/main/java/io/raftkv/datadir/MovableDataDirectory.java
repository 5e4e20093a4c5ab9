package io.raftkv.datadir;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.Set;

/**
 * A stopped node's data directory while an operation moves it. Every move can be interrupted at any point and retried,
 * and its completion can be checked locally or remotely. Data that an agent wrote is deleted only for a removed member.
 *
 * @param files the files of the directory's host, on which the mover must also operate
 */
public record MovableDataDirectory(FileView files, DataMover mover, DataLocation location) {
    private static final DateTimeFormatter SUFFIX =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    /** The entries that belong to a mounted directory or its file system rather than to the data. */
    static final Set<String> NON_DATA_ENTRIES = Set.of("set-aside", LocalFiles.LOCK_FILE, "lost+found");

    static final Set<String> NO_EXCLUSIONS = Set.of();

    /** @return the path of any newer agent data that had to be moved away and preserved */
    public Optional<Path> move(DataMove move) throws IOException {
        return mover.move(move, location);
    }

    /**
     * Returns the path for replaced data, named as in the runbook. A number is appended if two operations run in the
     * same second. For a mount point, the path is inside the directory.
     *
     * @return empty if there is nothing to set aside
     * @throws OfflineException if the path is a link to a renamable directory, because the new data would be placed
     *     next to the link, possibly on a smaller disk
     */
    public static Optional<Path> setAsidePath(FileView files, Path data, Instant now) throws IOException {
        return setAsidePath(files, data, ".backup.", now);
    }

    /**
     * Returns the set-aside path for a removed member's data. Unlike a {@code .backup.} directory, it does not prevent
     * an agent from bootstrapping an empty cluster.
     */
    public static Optional<Path> setAsidePathForRemoved(FileView files, Path data, Instant now) throws IOException {
        return setAsidePath(files, data, DataLocation.REMOVED, now);
    }

    private static Optional<Path> setAsidePath(FileView files, Path data, String infix, Instant now)
            throws IOException {
        if (!files.exists(data)) {
            return Optional.empty();
        }
        boolean mounted = files.isMountPoint(data);
        Optional<Path> target = mounted ? Optional.empty() : files.linkTarget(data);
        if (target.isPresent()) {
            throw new OfflineException(
                    AgentExitCode.REFUSED,
                    data + " is a link to " + target.get() + ", but the directory itself has to be replaced",
                    "specify " + target.get()
                            + " as the data directory: --data-dir, or data_dir of the node in the context");
        }
        Path parent = mounted ? DataLocation.setAsideRoot(data) : data.getParent();
        String name = data.getFileName() + infix + SUFFIX.format(now);
        Path aside = parent.resolve(name);
        for (int number = 2; files.exists(aside); number++) {
            aside = parent.resolve(name + "-" + number);
        }
        return Optional.of(aside);
    }

    /** Returns whether the data directory contains anything that could be lost or block a move. */
    public boolean isOccupied() throws IOException {
        if (location.isMounted()) {
            return !isSettled() || files.hasContents(location.data(), NON_DATA_ENTRIES);
        }
        // An empty directory counts as absent. It may be the only location there that the agent may use.
        return files.exists(location.data()) && files.hasContents(location.data(), NO_EXCLUSIONS);
    }

    /** Returns true unless a move of a mounted directory's contents was interrupted. */
    boolean isSettled() throws IOException {
        return !location.isMounted() || !files.exists(location.moving());
    }

    /** Returns whether the archive was unpacked. Remains true after the unpacked directory is installed. */
    public boolean isUnpacked() throws IOException {
        return files.exists(location.staging());
    }

    public boolean isInstalled() throws IOException {
        return isUnpacked() && !files.exists(location.unpacked()) && isSettled();
    }

    /** Returns whether the previous data has been set aside or never existed. */
    public boolean isSetAside() throws IOException {
        return location.aside().isEmpty() || files.exists(location.aside().get());
    }

    /**
     * Returns whether an agent has used the directory since the old data was set aside. If so, it may have a vote in
     * the new epoch.
     */
    public boolean wasOpenedAfterSetAside() throws IOException {
        return isSetAside() && wasOpened(location.data());
    }

    /**
     * Returns whether an agent has ever used the directory, which may then hold the only copy of some data. An agent
     * that refused to start creates neither subdirectory.
     */
    boolean wasOpened(Path directory) throws IOException {
        return files.exists(directory.resolve("raft")) || files.exists(directory.resolve("audit"));
    }
}
