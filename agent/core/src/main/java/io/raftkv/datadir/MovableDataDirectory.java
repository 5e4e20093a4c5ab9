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
    static final Set<String> STAYS = Set.of("set-aside", LocalFiles.LOCK_FILE, "lost+found");

    static final Set<String> NOTHING = Set.of();

    private final FileView files;
    private final DataMover mover;
    private final DataLocation place;

    /** @param files on the machine where the directory lies, as is what the mover moves */
    public MovableDataDirectory(FileView files, DataMover mover, DataLocation place) {
        this.files = files;
        this.mover = mover;
        this.place = place;
    }

    public DataLocation place() {
        return place;
    }

    /** @return where data is kept that an agent has written since, if any was in the way */
    public Optional<Path> move(DataMove move) throws IOException {
        return mover.move(move, place);
    }

    /**
     * The name that the runbook gives to data that is replaced; a number more where two operations meet in one second.
     * Within the directory when that is a mount point.
     *
     * @return empty when there is nothing to set aside
     * @throws OfflineException for a link to a directory that can be renamed: the new data would come to lie beside the link,
     *     perhaps on a smaller disk
     */
    public static Optional<Path> asideFor(FileView files, Path data, Instant now) throws IOException {
        return asideFor(files, data, ".backup.", now);
    }

    /**
     * The same, for the data of a member that the cluster goes on without. An agent founds no empty cluster beside a
     * {@code .backup.}; beside this it does.
     */
    public static Optional<Path> asideForRemoved(FileView files, Path data, Instant now) throws IOException {
        return asideFor(files, data, DataLocation.REMOVED, now);
    }

    private static Optional<Path> asideFor(FileView files, Path data, String mark, Instant now) throws IOException {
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
        Path surroundings = mounted ? DataLocation.within(data) : data.getParent();
        String name = data.getFileName() + mark + SUFFIX.format(now);
        Path aside = surroundings.resolve(name);
        for (int number = 2; files.exists(aside); number++) {
            aside = surroundings.resolve(name + "-" + number);
        }
        return Optional.of(aside);
    }

    /** Whether there is anything in the data directory that could be lost or get in the way. */
    public boolean isTaken() throws IOException {
        if (place.isMounted()) {
            return !isSettled() || files.hasContents(place.data(), STAYS);
        }
        // An empty directory is as good as none; it may be all that its agent is allowed to have there.
        return files.exists(place.data()) && files.hasContents(place.data(), NOTHING);
    }

    /** Whether no move of a mounted directory's content was interrupted. */
    boolean isSettled() throws IOException {
        return !place.isMounted() || !files.exists(place.moving());
    }

    /** Also after the unpacked directory was put in place. */
    public boolean isUnpacked() throws IOException {
        return files.exists(place.staging());
    }

    public boolean isInPlace() throws IOException {
        return isUnpacked() && !files.exists(place.unpacked()) && isSettled();
    }

    /** Whether what is at the data directory's name is not the data from before: that is aside, or never was. */
    public boolean isSetAside() throws IOException {
        return place.aside().isEmpty() || files.exists(place.aside().get());
    }

    /** Whether an agent has worked there since the old data was set aside: it may have a vote in the new epoch. */
    public boolean hasBegunAnew() throws IOException {
        return isSetAside() && wasOpened(place.data());
    }

    /**
     * Whether an agent ever worked with it: what it wrote there may exist nowhere else. One that only looked and refused
     * to start leaves neither.
     */
    boolean wasOpened(Path directory) throws IOException {
        return files.exists(directory.resolve("raft")) || files.exists(directory.resolve("audit"));
    }
}
