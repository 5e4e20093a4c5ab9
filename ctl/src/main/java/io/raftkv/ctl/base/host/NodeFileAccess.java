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
import java.util.function.Function;

/**
 * Provides access to a node's files and moves its data directory on its host. Every plan that creates or replaces a data
 * directory asks for its set-aside path, which is refused while the directory's volume is not mounted.
 */
public record NodeFileAccess(
        FileView view, DataMover mover, Function<Path, Optional<UnmountedVolume>> unmountedVolume) {
    /** The files on this machine, accessed with the current user's privileges. */
    public static final NodeFileAccess LOCAL =
            new NodeFileAccess(LocalDataMover.FILES, HostDataMover.LOCAL, data -> Optional.empty());

    public static NodeFileAccess of(Host host) {
        return new NodeFileAccess(
                new HostFileView(host), new HostDataMover(host), data -> UnmountedVolume.find(host, data));
    }

    /** @throws io.raftkv.ctl.base.output.CtlException if the directory belongs on a volume that is not mounted */
    public void requireMounted(Path data) {
        unmountedVolume.apply(data).ifPresent(volume -> {
            throw volume.refusal();
        });
    }

    public MovableDataDirectory data(DataLocation location) {
        return new MovableDataDirectory(view, mover, location);
    }

    /**
     * Returns the path to which a restore moves the existing data.
     *
     * @return empty if there is no data
     * @throws io.raftkv.ctl.base.output.CtlException if the path is a link to a directory that can be renamed
     */
    public Optional<Path> setAsidePath(Path data) throws IOException {
        requireMounted(data);
        try {
            return MovableDataDirectory.setAsidePath(view, data, Instant.now());
        } catch (OfflineException e) {
            throw OfflineAgentRunner.failure(e);
        }
    }

    /** Like {@link #setAsidePath}, but for the data of a removed member. */
    public Optional<Path> setAsidePathForRemoved(Path data) throws IOException {
        requireMounted(data);
        try {
            return MovableDataDirectory.setAsidePathForRemoved(view, data, Instant.now());
        } catch (OfflineException e) {
            throw OfflineAgentRunner.failure(e);
        }
    }
}
