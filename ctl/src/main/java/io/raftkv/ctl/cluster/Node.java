package io.raftkv.ctl.cluster;

import io.raftkv.api.DrainResponse;
import io.raftkv.ctl.hosts.NodeFiles;
import io.raftkv.ctl.hosts.Service;
import io.raftkv.ctl.hosts.Software;
import io.raftkv.move.DataPlace;
import io.raftkv.move.MovedData;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** One node: its process and program, its files, and its agent. Each change can be repeated. */
public interface Node {
    String id();

    /** Where its agent answers clients. */
    String http();

    /** Its {@code storage.data_dir}. */
    Path dataDirectory();

    /** @throws io.raftkv.ctl.output.CtlException when the inventory does not have it, so that nobody can reach its host */
    Service service();

    default Software software() {
        return service().software();
    }

    default NodeFiles files() {
        return service().files();
    }

    default MovedData data(DataPlace place) {
        return files().data(place);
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
