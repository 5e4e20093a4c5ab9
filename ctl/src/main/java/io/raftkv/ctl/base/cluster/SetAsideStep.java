package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.DataMove;
import io.raftkv.datadir.MovableDataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Sets a node's data aside. Stops the service first, because a reboot or an operator may have started it again.
 *
 * @param restarts whether undoing this step starts the service
 */
public record SetAsideStep(String name, Cluster cluster, ManagedNode node, DataLocation location, boolean restarts)
        implements Step {
    private MovableDataDirectory data() {
        return node.data(location);
    }

    @Override
    public boolean isComplete() throws IOException {
        return data().isSetAside();
    }

    @Override
    public void execute(ProgressListener listener) throws IOException {
        node.service().stop(cluster.timeouts().stop());
        data().move(DataMove.SET_ASIDE);
    }

    @Override
    public UndoResult undo(ProgressListener listener) throws IOException {
        node.service().stop(cluster.timeouts().stop());
        Optional<Path> kept = data().move(DataMove.KEEP);
        data().move(DataMove.PUT_BACK);
        if (restarts) {
            node.service().start(cluster.timeouts().start());
        }
        return NodeSteps.undone(kept);
    }
}
