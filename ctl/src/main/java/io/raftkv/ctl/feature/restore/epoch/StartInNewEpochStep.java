package io.raftkv.ctl.feature.restore.epoch;

import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeSteps;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.datadir.DataMove;
import java.io.IOException;

/** Starts one node on its new data directory and waits until it has joined or is ready to serve clients. */
public final class StartInNewEpochStep implements Step {
    private final String name;
    private final NewEpochStarter epoch;
    private final int node;
    private final boolean awaitsData;
    private final Precondition requirement;
    /**
     * Whether this process has seen the node reach the step's goal. A later probe that times out must not fail the step,
     * because the automatic rollback would hide the writes that the node has accepted since.
     */
    private boolean observedComplete;

    /**
     * @param node the node's index
     * @param awaitsData false if a joining node may still be receiving the data when the step ends
     */
    public StartInNewEpochStep(
            String name, NewEpochStarter epoch, int node, boolean awaitsData, Precondition requirement) {
        this.name = name;
        this.epoch = epoch;
        this.node = node;
        this.awaitsData = awaitsData;
        this.requirement = requirement;
    }

    /** Creates a step that does not wait for a joining node's data, so that all joining nodes receive it at the same time. */
    public StartInNewEpochStep(String name, NewEpochStarter epoch, int node) {
        this(name, epoch, node, node == NewEpochStarter.BOOTSTRAP_INDEX, () -> {});
    }

    @Override
    public String name() {
        return name;
    }

    public HostService service() {
        return epoch.node(node).service();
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
        if (observedComplete) {
            return true;
        }
        ManagedNode started = epoch.node(node);
        return !started.service().status().isDown()
                && (started.isReady() || !awaitsData && epoch.isInBootstrapEpoch(started.progress()));
    }

    @Override
    public void execute(ProgressListener listener) throws IOException {
        epoch.start(node, awaitsData, listener);
        observedComplete = true;
    }

    @Override
    public UndoResult undo(ProgressListener listener) throws IOException {
        observedComplete = false;
        epoch.guardAndStop(node);
        return NodeSteps.undone(epoch.data(node).move(DataMove.KEEP));
    }
}
