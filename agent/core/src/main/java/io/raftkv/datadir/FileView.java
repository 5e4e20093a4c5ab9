package io.raftkv.datadir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** A read-only view of a local or remote host's files. */
public interface FileView {
    /** @throws IOException if existence cannot be determined */
    boolean exists(Path path) throws IOException;

    /** Returns whether the directory is a mount point, which cannot be renamed. */
    boolean isMountPoint(Path directory) throws IOException;

    /** Returns a symbolic link's final target, or empty if the path is not a link. */
    Optional<Path> linkTarget(Path path) throws IOException;

    /** Returns the available bytes on the file system that holds the path, or would hold it once created. */
    long usableBytes(Path path) throws IOException;

    /** Returns a directory's disk usage, or 0 if it does not exist. Tolerates concurrent deletions by an agent. */
    long usedBytes(Path directory) throws IOException;

    /** @param except the names to ignore */
    boolean hasContents(Path directory, Set<String> except) throws IOException;
}
