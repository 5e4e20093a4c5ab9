package io.raftkv.datadir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Executes moves on the host that holds the data. */
@FunctionalInterface
public interface DataMover {
    /** @return the path of any newer agent data that had to be moved away and preserved */
    Optional<Path> move(DataMove move, DataLocation location) throws IOException;
}
