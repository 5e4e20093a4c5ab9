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
 * The data directory of one stopped node, as an operation moves it. Each move can be interrupted anywhere and repeated;
 * for each, a method tells whether it has happened, and it is looked at from anywhere. Nothing that an agent wrote is ever
 * deleted.
 */
public final class MovableDataDirectory {
    private static final DateTimeFormatter SUFFIX =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    /** What belongs to a mounted directory or its file system, and not to the data in it. */
    static final Set<String> NON_DATA_ENTRIES = Set.of("set-aside", LocalFiles.LOCK_FILE, "lost+found");

    static final Set<String> NO_EXCLUSIONS = Set.of();

    private final FileView files;
    private final DataMover mover;
    private final DataLocation location;

    /** @param files on the machine where the directory lies, as is what the mover moves */
    public MovableDataDirectory(FileView files, DataMover mover, DataLocation location) {
        this.files = files;
        this.mover = mover;
        this.location = location;
    }

    public DataLocation location() {
        return location;
    }

    /** @return where data is kept that an agent has written since, if any was in the way */
    public Optional<Path> move(DataMove move) throws IOException {
        return mover.move(move, location);
    }

    /**
     * The name that the runbook gives to data that is replaced; a number more where two operations meet in one second.
     * Within the directory when that is a mount point.
     *
     * @return empty when there is nothing to set aside
     * @throws OfflineException for a link to a directory that can be renamed: the new data would come to lie beside the link,
     *     perhaps on a smaller disk
     */
    public static Optional<Path> setAsidePath(FileView files, Path data, Instant now) throws IOException {
        return setAsidePath(files, data, ".backup.", now);
    }

    /**
     * The same, for the data of a member that the cluster goes on without. An agent founds no empty cluster beside a
     * {@code .backup.}; beside this it does.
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

    /** Whether there is anything in the data directory that could be lost or get in the way. */
    public boolean isOccupied() throws IOException {
        if (location.isMounted()) {
            return !isSettled() || files.hasContents(location.data(), NON_DATA_ENTRIES);
        }
        // An empty directory is as good as none; it may be all that its agent is allowed to have there.
        return files.exists(location.data()) && files.hasContents(location.data(), NO_EXCLUSIONS);
    }

    /** Whether no move of a mounted directory's content was interrupted. */
    boolean isSettled() throws IOException {
        return !location.isMounted() || !files.exists(location.moving());
    }

    /** Also after the unpacked directory was put in place. */
    public boolean isUnpacked() throws IOException {
        return files.exists(location.staging());
    }

    public boolean isInstalled() throws IOException {
        return isUnpacked() && !files.exists(location.unpacked()) && isSettled();
    }

    /** Whether what is at the data directory's name is not the data from before: that is aside, or never was. */
    public boolean isSetAside() throws IOException {
        return location.aside().isEmpty() || files.exists(location.aside().get());
    }

    /** Whether an agent has worked there since the old data was set aside: it may have a vote in the new epoch. */
    public boolean wasOpenedAfterSetAside() throws IOException {
        return isSetAside() && wasOpened(location.data());
    }

    /**
     * Whether an agent ever worked with it: what it wrote there may exist nowhere else. One that only looked and refused
     * to start leaves neither.
     */
    boolean wasOpened(Path directory) throws IOException {
        return files.exists(directory.resolve("raft")) || files.exists(directory.resolve("audit"));
    }
}
