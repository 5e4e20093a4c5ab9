package io.raftkv.ctl.feature.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeProgress;
import io.raftkv.ctl.base.cluster.RunningNodeUnreachableException;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.DataMove;
import io.raftkv.datadir.MovableDataDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The nodes of a cluster that goes on in a new epoch, as they come up: one founds it, the others join it as new ones.
 *
 * @param places in the order of the nodes
 */
record NewEpochStarter(NodeGroup nodes, List<DataLocation> places) {
    /** Number of the node that founds it; those that join have the numbers after it. */
    static final int FOUNDER = 0;

    NewEpochStarter {
        places = List.copyOf(places);
    }

    ManagedNode node(int number) {
        return nodes.all().get(number);
    }

    MovableDataDirectory data(int number) {
        return node(number).data(places.get(number));
    }

    Timeouts patience() {
        return nodes.cluster().patience();
    }

    void start(int number, ProgressListener listener) throws IOException {
        if (number == FOUNDER) {
            found(listener);
            return;
        }
        if (places.get(number).aside().isPresent()) { // an agent may not be allowed to create its own directory
            data(number).move(DataMove.PROVIDE);
        }
        node(number).service().start(patience().start());
        awaitServing(node(number), true, listener);
    }

    /**
     * Also starts nodes that joined before an interruption: they have votes, and the founder cannot serve without them.
     */
    private void found(ProgressListener listener) {
        ManagedNode founder = nodes.founder();
        List<String> ids = new ArrayList<>(List.of(founder.id()));
        for (int i = FOUNDER + 1; i < places.size(); i++) {
            if (hasJoined(i, listener)) {
                ids.add(node(i).id());
            }
        }
        try {
            nodes.start(ids);
        } catch (CtlException e) {
            if (founder.service().status().isDown()) {
                throw e;
            }
            listener.note(e.getMessage());
        }
        try {
            awaitServing(founder, false, listener);
        } catch (RunningNodeUnreachableException e) {
            if (founder.service().status().isDown()) {
                throw new CtlException(
                        ExitCode.FAILURE,
                        founder.id() + " has stopped again",
                        "raftkvctl node logs " + founder.id(),
                        e);
            }
            throw e;
        }
    }

    /** A host that is away must not hold up the others: it may not be needed, and has a step of its own. */
    private boolean hasJoined(int number, ProgressListener listener) {
        try {
            return data(number).hasBegunAnew();
        } catch (IOException | CtlException e) {
            listener.note(node(number).id() + " is unreachable: " + e.getMessage());
            return false;
        }
    }

    /**
     * More than the start of the process: a founder replays its whole log and leads; a joiner is let in.
     *
     * @param joins whether any answer counts as progress: a joining node does not tell how much it has received
     */
    private void awaitServing(ManagedNode node, boolean joins, ProgressListener listener) {
        long[] answers = {0};
        patience()
                .until(
                        patience().progress(),
                        () -> {
                            if (node.isReady()) {
                                return Optional.empty();
                            }
                            Optional<NodeProgress> now = node.progress();
                            answers[0] += now.isPresent() ? 1 : 0;
                            long applied = now.map(NodeProgress::applied).orElse(0L);
                            String words = now.filter(told -> told.applied() < told.last())
                                    .map(told -> "applying log entry " + told.applied() + " of " + told.last())
                                    .orElse("not ready yet");
                            return Optional.of(new UnmetCondition(words, joins ? answers[0] : applied));
                        },
                        listener::note,
                        words -> answers[0] == 0
                                ? new RunningNodeUnreachableException(node.id(), node.http())
                                : new CtlException(
                                        ExitCode.TIMEOUT,
                                        node.id() + " is running, but is not serving clients yet",
                                        "raftkvctl node logs " + node.id() + "; to wait longer: --timeout 1h"));
    }
}
