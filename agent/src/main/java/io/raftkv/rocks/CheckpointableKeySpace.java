package io.raftkv.rocks;

import io.raftkv.statemachine.KeySpace;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceView;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A key space that can be copied into files at any moment, and that can continue with such a copy. This is what
 * snapshots need. {@link DisposableState} is the real one; tests use one that needs no native code and lives on a
 * simulated disk.
 */
public interface CheckpointableKeySpace extends KeySpace {
    /**
     * Makes a consistent copy of the current state. Commits continue during the copy, so it may be newer than what
     * {@link #header} said before the call. Only its own header is right.
     *
     * @param target must not exist, its parent must, on the same file system; nothing in it is forced yet
     * @throws KeySpaceException if the storage failed, or if the disk has too little space and nothing was begun
     */
    void checkpoint(Path target) throws IOException;

    /**
     * Opens a checkpoint to look at it; writes nothing into its directory.
     *
     * @throws KeySpaceException if there is no whole key space in it
     */
    KeySpaceView openCheckpoint(Path directory);

    /** Continues with a snapshot instead of the current state. Readers of the old state finish there. */
    void replace(CheckpointFiles snapshot) throws IOException;
}
