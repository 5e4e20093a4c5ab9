package io.raftkv.node.bootstrap;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The files and directories in a data directory. */
record DataDirectory(Path path) {
    private static final String LOG_SUFFIX = ".wal";
    private static final String SPARE_SUFFIX = ".spare";
    private static final String BACKUP_INFIX = ".backup.";

    Path raft() {
        return path.resolve("raft");
    }

    /** Where {@code raft/} is built before it is renamed. If it exists at a start, it is unfinished. */
    Path raftStaging() {
        return path.resolve("raft.preparing");
    }

    /** The instance id under which this node has asked to join, before it has a {@code raft/}. */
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
     * Exists while a restore moves files out of or into a data directory that is a mount point and cannot be renamed.
     * What is in it belongs into this directory.
     */
    Path moveInProgress() {
        return setAside().resolve("moving");
    }

    /** Segments of the log, by name, and the prepared spare. */
    List<Path> logFiles(Disk disk) throws IOException {
        return disk.list(path).stream()
                .filter(file -> isLog(file) || file.toString().endsWith(SPARE_SUFFIX))
                .toList();
    }

    boolean hasLog(Disk disk) throws IOException {
        return disk.list(path).stream().anyMatch(DataDirectory::isLog);
    }

    /**
     * The newest directory that has data and a name such as {@code raftkv.backup.<time>}, which a restore gives to the
     * data that it replaces. It is next to this directory or in its {@code set-aside/}.
     */
    Optional<Path> findSetAsideData(Disk disk) throws IOException {
        Path absolute = path.toAbsolutePath().normalize();
        String prefix = absolute.getFileName() + BACKUP_INFIX;
        List<Path> candidates = new ArrayList<>(siblings(disk, absolute));
        candidates.addAll(disk.list(setAside()));
        candidates.sort(Comparator.comparing(Path::getFileName).reversed()); // they end with a time
        for (Path candidate : candidates) {
            if (candidate.getFileName().toString().startsWith(prefix) && containsData(disk, candidate)) {
                return Optional.of(candidate);
            }
        }
        return Optional.empty();
    }

    /** The parent directory belongs to others, who may not let the agent read it. */
    private static List<Path> siblings(Disk disk, Path absolute) throws IOException {
        try {
            return disk.list(absolute.getParent());
        } catch (AccessDeniedException denied) {
            return List.of();
        }
    }

    private static boolean containsData(Disk disk, Path directory) throws IOException {
        DataDirectory moved = new DataDirectory(directory);
        try {
            return disk.isDirectory(directory)
                    && (disk.exists(moved.raft())
                            || !disk.list(moved.snapshots()).isEmpty()
                            || moved.hasLog(disk));
        } catch (AccessDeniedException denied) {
            return true; // nobody closes an empty directory
        }
    }

    private static boolean isLog(Path file) {
        return file.toString().endsWith(LOG_SUFFIX);
    }
}
