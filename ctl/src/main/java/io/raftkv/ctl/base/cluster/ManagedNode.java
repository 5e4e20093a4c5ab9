package io.raftkv.ctl.base.cluster;

import io.raftkv.api.node.DrainResponse;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.NodeFileAccess;
import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.MovableDataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Controls one node's process, binary, files and agent. All changes are idempotent. */
public interface ManagedNode {
    String id();

    /** Returns the address at which the agent serves clients. */
    String http();

    /** Returns the node's {@code storage.data_dir}. */
    Path dataDirectory();

    /**
     * @throws io.raftkv.ctl.base.output.CtlException if the node is not in the inventory, so its host cannot be reached
     */
    HostService service();

    default AgentInstaller software() {
        return service().software();
    }

    default NodeFileAccess files() {
        return service().files();
    }

    default MovableDataDirectory data(DataLocation location) {
        return files().data(location);
    }

    /** Returns whether the data directory has a member's Raft state, with which an agent never bootstraps. */
    default boolean hasMemberData() throws IOException {
        return files().view().exists(dataDirectory().resolve("raft"));
    }

    /**
     * Lifts the start guard during a rollback, but only if the node has a member's data again.
     *
     * @return whether the node may be started
     */
    default boolean liftStartGuardIfDataIsBack() throws IOException {
        if (!hasMemberData()) {
            return service().startGuard().isEmpty();
        }
        service().liftStartGuard();
        return true;
    }

    /** Returns whether the node reports that it is ready, or false if it does not respond. */
    boolean isReady();

    /** Returns the node's log progress in whichever cluster it belongs to, or empty if it does not respond. */
    Optional<NodeProgress> progress();

    /**
     * Makes the node reject data requests, and waits until in-flight requests complete or the timeout expires.
     *
     * @param progress receives progress updates
     */
    DrainResponse drain(Duration timeout, Consumer<DrainResponse> progress);

    void undrain();
}
