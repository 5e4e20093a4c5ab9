package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.host.StartGuard;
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
 * @param guard the start guard to set before the data is moved
 */
public record SetAsideStep(
        String name,
        Cluster cluster,
        ManagedNode node,
        DataLocation location,
        boolean restarts,
        Optional<StartGuard> guard)
        implements Step {
    public SetAsideStep(String name, Cluster cluster, ManagedNode node, DataLocation location, boolean restarts) {
        this(name, cluster, node, location, restarts, Optional.empty());
    }

    /** Returns a step that also sets a start guard, which the step that starts the node must lift. */
    public SetAsideStep guardedFor(StartGuard.Purpose purpose) {
        return new SetAsideStep(
                name, cluster, node, location, restarts, Optional.of(new StartGuard(purpose, location.operation())));
    }

    private MovableDataDirectory data() {
        return node.data(location);
    }

    @Override
    public boolean isComplete() throws IOException {
        return data().isSetAside();
    }

    @Override
    public void execute(ProgressListener listener) throws IOException {
        guard.ifPresent(node.service()::setStartGuard);
        node.service().stop(cluster.timeouts().stop());
        data().move(DataMove.SET_ASIDE);
    }

    @Override
    public UndoResult undo(ProgressListener listener) throws IOException {
        guard.ifPresent(node.service()::setStartGuard);
        node.service().stop(cluster.timeouts().stop());
        Optional<Path> kept = data().move(DataMove.KEEP);
        data().move(DataMove.PUT_BACK);
        boolean mayStart = guard.isEmpty() || node.liftStartGuardIfDataIsBack();
        if (restarts && mayStart) {
            NodeStarter.start(node, cluster.timeouts().start());
        }
        return NodeSteps.undone(kept);
    }

    @Override
    public Optional<String> soleNode() {
        return Optional.of(node.id());
    }
}
