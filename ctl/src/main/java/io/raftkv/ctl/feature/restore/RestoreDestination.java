package io.raftkv.ctl.feature.restore;

import io.raftkv.datadir.DataLocation;
import java.nio.file.Path;
import java.util.Optional;

/**
 * @param node its id; {@code null} for a data directory alone
 * @param aside where the data from before goes; {@code null} when there was none
 * @param ran whether the node ran before
 */
record RestoreDestination(String node, String data, String aside, boolean ran) {
    public DataLocation forOperation(String operation) {
        return new DataLocation(Path.of(data), Optional.ofNullable(aside).map(Path::of), operation);
    }
}
