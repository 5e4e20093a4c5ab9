package io.raftkv.ctl.feature.restore;

import io.raftkv.datadir.DataLocation;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A node's data directory and previous run state, as recorded for a restore or recovery.
 *
 * @param node the node ID, or {@code null} for a directory restore
 * @param aside the destination for the existing data, or {@code null} if there was none
 * @param ran whether the node was running before the operation
 */
record RestoreDestination(String node, String data, String aside, boolean ran) {
    public DataLocation forOperation(String operation) {
        return new DataLocation(Path.of(data), Optional.ofNullable(aside).map(Path::of), operation);
    }
}
