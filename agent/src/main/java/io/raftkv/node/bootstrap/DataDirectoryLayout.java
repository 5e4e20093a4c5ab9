package io.raftkv.node.bootstrap;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Describes the layout of a data directory. */
record DataDirectoryLayout(Path path) {
    private static final String LOG_SUFFIX = ".wal";
    private static final String SPARE_SUFFIX = ".spare";
    private static final String BACKUP_INFIX = ".backup.";

    Path raft() {
        return path.resolve("raft");
    }

    /**
     * Returns the directory in which {@code raft/} is built before being renamed. If it exists at startup, it is
     * incomplete.
     */
    Path raftStaging() {
        return path.resolve("raft.preparing");
    }

    /** Returns the file that stores the instance ID used in join requests until {@code raft/} exists. */
    Path joining() {
        return path.resolve("joining");
    }

    Path snapshots() {
        return path.resolve("snapshots");
    }

    Path setAside() {
        return path.resolve("set-aside");
    }

    /**
     * Returns the directory that exists while a restore moves files out of or into a data directory that is a mount
     * point and cannot be renamed. Its contents belong in the data directory.
     */
    Path moveInProgress() {
        return setAside().resolve("moving");
    }

    /** Lists the WAL segments, by name, and the preallocated spare. */
    List<Path> logFiles(Disk disk) throws IOException {
        return disk.list(path).stream()
                .filter(file -> isLog(file) || file.toString().endsWith(SPARE_SUFFIX))
                .toList();
    }

    boolean hasLog(Disk disk) throws IOException {
        return disk.list(path).stream().anyMatch(DataDirectoryLayout::isLog);
    }

    /**
     * Finds the newest directory that contains data and is named like {@code raftkv.backup.<time>}, as a restore names
     * the data that it replaces. Searches this directory's siblings and its {@code set-aside/}.
     */
    Optional<Path> findSetAsideData(Disk disk) throws IOException {
        Path absolute = path.toAbsolutePath().normalize();
        String prefix = absolute.getFileName() + BACKUP_INFIX;
        List<Path> candidates = new ArrayList<>(siblings(disk, absolute));
        candidates.addAll(disk.list(setAside()));
        candidates.sort(Comparator.comparing(Path::getFileName).reversed()); // the names end with a timestamp
        for (Path candidate : candidates) {
            if (candidate.getFileName().toString().startsWith(prefix) && containsData(disk, candidate)) {
                return Optional.of(candidate);
            }
        }
        return Optional.empty();
    }

    /** Lists the parent directory, which the agent may not have permission to read. */
    static List<Path> siblings(Disk disk, Path absolute) throws IOException {
        try {
            return disk.list(absolute.getParent());
        } catch (AccessDeniedException denied) {
            return List.of();
        }
    }

    private static boolean containsData(Disk disk, Path directory) throws IOException {
        DataDirectoryLayout moved = new DataDirectoryLayout(directory);
        try {
            return disk.isDirectory(directory)
                    && (disk.exists(moved.raft())
                            || !disk.list(moved.snapshots()).isEmpty()
                            || moved.hasLog(disk));
        } catch (AccessDeniedException denied) {
            return true; // assume that a protected directory is not empty
        }
    }

    private static boolean isLog(Path file) {
        return file.toString().endsWith(LOG_SUFFIX);
    }
}
