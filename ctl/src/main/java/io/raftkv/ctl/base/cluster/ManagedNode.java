package io.raftkv.ctl.base.cluster;

import io.raftkv.api.node.DrainResponse;
import io.raftkv.ctl.base.host.AgentInstallation;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.NodeFiles;
import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.MovableDataDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** One node: its process and program, its files, and its agent. Each change can be repeated. */
public interface ManagedNode {
    String id();

    /** Where its agent answers clients. */
    String http();

    /** Its {@code storage.data_dir}. */
    Path dataDirectory();

    /** @throws io.raftkv.ctl.base.output.CtlException when the inventory does not have it, so that nobody can reach its host */
    HostService service();

    default AgentInstallation software() {
        return service().software();
    }

    default NodeFiles files() {
        return service().files();
    }

    default MovableDataDirectory data(DataLocation location) {
        return files().data(location);
    }

    /** Whether it says that it serves; false also when it does not answer. */
    boolean isReady();

    /** How far it is, whatever cluster it belongs to by now; empty when it does not answer. */
    Optional<NodeProgress> progress();

    /**
     * Refuses data requests on the node and returns when those under way were answered, or the time is over.
     *
     * @param progress hears how far it is meanwhile
     */
    DrainResponse drain(Duration timeout, Consumer<DrainResponse> progress);

    void undrain();
}
