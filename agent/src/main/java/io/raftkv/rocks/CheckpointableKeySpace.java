package io.raftkv.rocks;

import io.raftkv.statemachine.KeySpace;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceView;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A key space that supports snapshots: it can be checkpointed at any time and replaced with a checkpoint.
 * {@link RebuildableKeySpace} is the production implementation. Tests use an implementation without native code, on a
 * simulated disk.
 */
public interface CheckpointableKeySpace extends KeySpace {
    /**
     * Creates a consistent copy of the state, without an fsync. Commits continue meanwhile, so the copy may be newer
     * than an earlier {@link #header}; rely only on the copy's own header.
     *
     * @param target a path that does not exist, in an existing directory on the same file system
     * @throws KeySpaceException if the storage fails, or if there is too little disk space to start
     */
    void checkpoint(Path target) throws IOException;

    /**
     * Opens a checkpoint without writing to its directory.
     *
     * @throws KeySpaceException if the directory does not contain a complete key space
     */
    KeySpaceView openCheckpoint(Path directory);

    /** Replaces the state with a snapshot. Active readers finish on the old state. */
    void replace(CheckpointFiles snapshot) throws IOException;
}
