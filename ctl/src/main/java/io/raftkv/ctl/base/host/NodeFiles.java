package io.raftkv.ctl.base.host;

import io.raftkv.api.OfflineException;
import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.DataMover;
import io.raftkv.datadir.FileView;
import io.raftkv.datadir.LocalDataMover;
import io.raftkv.datadir.MovableDataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** The files of a node on its machine, and the way to move its data directory there. */
public record NodeFiles(FileView view, DataMover mover) {
    /** Of this machine, with the rights of this user. */
    public static final NodeFiles LOCAL = new NodeFiles(LocalDataMover.FILES, HostDataMover.LOCAL);

    public static NodeFiles of(Host host) {
        return new NodeFiles(new HostFileView(host), new HostDataMover(host));
    }

    public MovableDataDirectory data(DataLocation location) {
        return new MovableDataDirectory(view, mover, location);
    }

    /**
     * Where the data goes that a restore replaces.
     *
     * @return empty when there is none
     * @throws io.raftkv.ctl.base.output.CtlException for a link to a directory that can be renamed
     */
    public Optional<Path> setAsidePath(Path data) throws IOException {
        try {
            return MovableDataDirectory.setAsidePath(view, data, Instant.now());
        } catch (OfflineException e) {
            throw OfflineAgentRunner.failure(e);
        }
    }

    /** The same, for the data of a member that the cluster goes on without. */
    public Optional<Path> setAsidePathForRemoved(Path data) throws IOException {
        try {
            return MovableDataDirectory.setAsidePathForRemoved(view, data, Instant.now());
        } catch (OfflineException e) {
            throw OfflineAgentRunner.failure(e);
        }
    }
}
