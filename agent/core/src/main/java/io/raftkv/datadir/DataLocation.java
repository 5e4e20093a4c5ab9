package io.raftkv.datadir;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The paths of a data directory and of an operation's working directories. These are siblings on the same file system,
 * so that a rename suffices. If the data directory is a mount point, they are inside it.
 *
 * @param data the data directory
 * @param aside the destination of the previous data, or empty if there was none
 * @param operation the operation's ID, which distinguishes its files from other operations' leftovers
 */
public record DataLocation(Path data, Optional<Path> aside, String operation) {
    /** Appears in the directory name of a removed member's data. */
    static final String REMOVED = ".removed.";

    private static final String STAGING = ".restoring-";
    private static final String SET_ASIDE = "set-aside";

    /** Returns the parent of the working directories for a data directory that is a mount point. */
    static Path setAsideRoot(Path data) {
        return data.resolve(SET_ASIDE);
    }

    /**
     * Returns whether an operation may delete the directory. Only restore staging directories and removed members' data
     * qualify.
     */
    static boolean mayBeDeleted(Path directory) {
        String name = directory.getFileName().toString();
        return name.contains(STAGING) || name.contains(REMOVED);
    }

    /**
     * Returns whether the data directory is a mount point, whose contents must be moved because it cannot be renamed.
     */
    boolean isMounted() {
        return aside.filter(path -> path.startsWith(data)).isPresent();
    }

    /** Returns the parent of the operation's working directories. */
    public Path workDirectory() {
        return aside.map(Path::getParent).orElseGet(data::getParent);
    }

    private Path sibling(String suffix) {
        return workDirectory().resolve(data.getFileName() + suffix);
    }

    /**
     * Returns the staging directory, which exists from when an archive is fully unpacked and fsynced until the
     * operation ends.
     */
    public Path staging() {
        return sibling(STAGING + operation);
    }

    /** Returns the possibly incomplete directory that is later renamed to {@link #staging}. */
    Path partial() {
        return sibling(STAGING + operation + ".partial");
    }

    /** Returns the directory into which an archive is unpacked. It does not exist until unpacking starts. */
    public Path unpacking() {
        return partial().resolve(unpacked().getFileName());
    }

    /** Returns the path of the new data directory before it is installed. */
    public Path unpacked() {
        return staging().resolve("unpacked");
    }

    /** Returns the path at which a rollback preserves a directory that an agent has used. */
    public Path aborted() {
        return sibling(".aborted-" + operation);
    }

    /** Returns the directory that holds a mounted data directory's contents during a move in either direction. */
    Path moving() {
        return setAsideRoot(data).resolve("moving");
    }
}
