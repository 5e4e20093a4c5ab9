package io.raftkv.ctl.feature.restore;

import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeSteps;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.datadir.DataMove;
import java.io.IOException;

/**
 * Starts one node on its new data directory and waits until it has joined or is ready to serve clients.
 *
 * @param node the node's index
 * @param awaitsData false if a joining node may still be receiving the data when the step ends
 */
record StartInNewEpochStep(
        String name, NewEpochStarter epoch, int node, boolean awaitsData, RestoreSteps.Precondition requirement)
        implements Step {
    /** Creates a step that does not wait for a joining node's data, so that all joining nodes receive it at the same time. */
    StartInNewEpochStep(String name, NewEpochStarter epoch, int node) {
        this(name, epoch, node, node == NewEpochStarter.BOOTSTRAP_INDEX, () -> {});
    }

    @Override
    public void requireReady() throws IOException {
        requirement.check();
    }

    @Override
    public String description() {
        return "start " + epoch.node(node).id()
                + (node == NewEpochStarter.BOOTSTRAP_INDEX
                        ? " and bootstrap a new epoch from the restored data"
                        : " and join it to the cluster as a new member");
    }

    @Override
    public boolean isComplete() {
        ManagedNode started = epoch.node(node);
        return !started.service().status().isDown()
                && (started.isReady() || !awaitsData && epoch.isInBootstrapEpoch(started.progress()));
    }

    @Override
    public void execute(ProgressListener listener) throws IOException {
        epoch.start(node, awaitsData, listener);
    }

    @Override
    public UndoResult undo(ProgressListener listener) throws IOException {
        epoch.guardAndStop(node);
        return NodeSteps.undone(epoch.data(node).move(DataMove.KEEP));
    }
}
