package io.raftkv.datadir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Carries moves out where the data lies. */
@FunctionalInterface
public interface DataMover {
    /** @return where data is kept that an agent has written since, if any was in the way */
    Optional<Path> move(DataMove move, DataLocation location) throws IOException;
}
