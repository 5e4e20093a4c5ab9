package io.raftkv.datadir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** What can be seen of the files of one machine, from there or from elsewhere. Nothing is changed. */
public interface FileView {
    /** @throws IOException when that cannot be told */
    boolean exists(Path path) throws IOException;

    /** Whether something is mounted there: such a directory cannot be renamed. */
    boolean isMountPoint(Path directory) throws IOException;

    /** Where a symbolic link leads, by way of others too; empty for anything else. */
    Optional<Path> linkTarget(Path path) throws IOException;

    /** Bytes that can still be written where a path lies, or will lie once it is created. */
    long usableBytes(Path path) throws IOException;

    /** What a directory takes on the disk; 0 where there is none. What an agent deletes meanwhile does not matter. */
    long usedBytes(Path directory) throws IOException;

    /** @param except names that do not count */
    boolean hasContents(Path directory, Set<String> except) throws IOException;
}
