package io.raftkv.datadir;

import java.nio.file.Path;
import java.util.Optional;

/**
 * One data directory that an operation works on, and what lies beside it meanwhile: on the same file system, so that a
 * rename is enough. For a directory that is a mount point that is within it.
 *
 * @param data the data directory
 * @param aside where the data from before goes; empty when there was none
 * @param operation id of the operation, so that no other one's remains are mistaken for its own
 */
public record DataLocation(Path data, Optional<Path> aside, String operation) {
    /** In the name of what a member had that was removed. */
    static final String REMOVED = ".removed.";

    private static final String STAGING = ".restoring-";
    private static final String SET_ASIDE = "set-aside";

    /** Where things are put that lie beside any other data directory, when it is the root of a file system. */
    static Path setAsideRoot(Path data) {
        return data.resolve(SET_ASIDE);
    }

    /** Whether an operation may ever delete it: what restores unpack, and what nobody is to have any more. */
    static boolean mayBeDeleted(Path directory) {
        String name = directory.getFileName().toString();
        return name.contains(STAGING) || name.contains(REMOVED);
    }

    /** Whether the data directory cannot be renamed, so that what is in it has to move. */
    boolean isMounted() {
        return aside.filter(path -> path.startsWith(data)).isPresent();
    }

    /** Where all this lies. */
    public Path workDirectory() {
        return aside.map(Path::getParent).orElseGet(data::getParent);
    }

    private Path sibling(String suffix) {
        return workDirectory().resolve(data.getFileName() + suffix);
    }

    /** There once an archive is unpacked, whole and forced, until the operation is over. */
    public Path staging() {
        return sibling(STAGING + operation);
    }

    /** What becomes {@link #staging}; only half of it may be there. */
    Path partial() {
        return sibling(STAGING + operation + ".partial");
    }

    /** Where an archive is unpacked; not there until that begins. */
    public Path unpacking() {
        return partial().resolve(unpacked().getFileName());
    }

    /** The new data directory, until it is put in place. */
    public Path unpacked() {
        return staging().resolve("unpacked");
    }

    /** Where a directory goes that an agent has worked with when the operation is taken back. */
    public Path aborted() {
        return sibling(".aborted-" + operation);
    }

    /** What holds the content of a mounted data directory while that moves, whichever way it was going. */
    Path moving() {
        return setAsideRoot(data).resolve("moving");
    }
}
