package io.raftkv.ctl.feature.restore.epoch;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeProgress;
import io.raftkv.ctl.base.cluster.NodeStarter;
import io.raftkv.ctl.base.cluster.RunningNodeUnreachableException;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.DataMove;
import io.raftkv.datadir.MovableDataDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * Starts a cluster's nodes in a new epoch: one node bootstraps the cluster, and the others join as new members.
 *
 * @param destinations the data locations, in node order
 * @param purpose the purpose of the start guard that a node has while its data is not in place
 * @param beforeStart called with a node's index before its start guard is lifted
 */
public record NewEpochStarter(
        NodeGroup nodes, List<DataLocation> destinations, StartGuard.Purpose purpose, IntConsumer beforeStart) {
    /** The bootstrap node's index. The joining nodes follow it. */
    public static final int BOOTSTRAP_INDEX = 0;

    public NewEpochStarter {
        destinations = List.copyOf(destinations);
    }

    public ManagedNode node(int index) {
        return nodes.all().get(index);
    }

    public MovableDataDirectory data(int index) {
        return node(index).data(destinations.get(index));
    }

    Timeouts timeouts() {
        return nodes.cluster().timeouts();
    }

    public StartGuard guard() {
        return new StartGuard(purpose, destinations.get(BOOTSTRAP_INDEX).operation());
    }

    /** Stops a node and keeps it stopped, so that its data can be moved. */
    public void guardAndStop(int index) {
        node(index).service().setStartGuard(guard());
        node(index).service().stop(timeouts().stop());
    }

    /** @param awaitsData whether to wait until a joining node has received the data, or only until it has joined */
    void start(int index, boolean awaitsData, ProgressListener listener) throws IOException {
        beforeStart.accept(index);
        if (index == BOOTSTRAP_INDEX) {
            requireConfigured(node(index));
            node(index).service().liftStartGuard();
            bootstrap(listener);
            return;
        }
        if (destinations.get(index).aside().isPresent()) { // an agent may not be allowed to create its own directory
            data(index).move(DataMove.PROVIDE);
        }
        requireRunning(nodes.bootstrapNode());
        node(index).service().liftStartGuard();
        try {
            nodes.cluster()
                    .startAndJoin(
                            node(index),
                            nodes.all().stream().map(ManagedNode::http).toList(),
                            listener::note);
        } catch (CtlException e) {
            guardUnlessAdmitted(index, e);
            throw e;
        }
        awaitServing(node(index), true, progress -> !awaitsData && isInBootstrapEpoch(progress), listener);
    }

    /** Returns whether a node reports the same epoch as the bootstrap node, which is serving. */
    boolean isInBootstrapEpoch(Optional<NodeProgress> progress) {
        Optional<Long> epoch = progress.flatMap(NodeProgress::epoch);
        return epoch.isPresent()
                && nodes.bootstrapNode().isReady()
                && epoch.equals(nodes.bootstrapNode().progress().flatMap(NodeProgress::epoch));
    }

    /** Detects a reinstalled host whose volume kept the data. The default configuration suits only a standalone node. */
    private void requireConfigured(ManagedNode bootstrapNode) {
        boolean mayBeStandalone =
                destinations.size() == 1 && bootstrapNode.dataDirectory().equals(NodeEntry.DATA_DIRECTORY);
        if (!mayBeStandalone) {
            NodeStarter.requireConfigured(bootstrapNode);
        }
    }

    /** Makes a node that failed to join wait again, so that a later operation finds its host idle. */
    private void guardUnlessAdmitted(int index, CtlException failure) {
        try {
            if (!node(index).hasMemberData()) {
                guardAndStop(index);
            }
        } catch (IOException | CtlException e) {
            failure.addSuppressed(e);
        }
    }

    /** Ends a wait that cannot succeed, because the node has stopped or its host is unreachable. */
    private static void requireRunning(ManagedNode node) {
        if (node.service().status().isDown()) {
            throw CtlException.failure(node.id() + " has stopped again", command("raftkvctl node logs %s", node.id()));
        }
    }

    /**
     * Starts the bootstrap node and any nodes that joined before an interruption, because their votes are needed for
     * quorum.
     */
    private void bootstrap(ProgressListener listener) {
        ManagedNode bootstrapNode = nodes.bootstrapNode();
        List<String> ids = new ArrayList<>(List.of(bootstrapNode.id()));
        for (int i = BOOTSTRAP_INDEX + 1; i < destinations.size(); i++) {
            if (hasJoined(i, listener)) {
                ids.add(node(i).id());
            }
        }
        try {
            nodes.start(ids, NodeStarter::startPrepared);
        } catch (CtlException e) {
            ServiceStatus status = bootstrapNode.service().status();
            if (status.isDown() || status.isAwaitingRestart()) {
                throw e;
            }
            listener.note(e.getMessage());
        }
        awaitServing(bootstrapNode, false, progress -> false, listener);
    }

    /**
     * Returns whether the node has joined. An unreachable host must not block the others: it may not be needed, and has
     * its own step.
     */
    private boolean hasJoined(int index, ProgressListener listener) {
        try {
            return data(index).wasOpenedAfterSetAside();
        } catch (IOException | CtlException e) {
            listener.note(node(index).id() + " is unreachable: " + e.getMessage());
            return false;
        }
    }

    /**
     * Waits until the node serves clients, which requires the bootstrap node to replay its log and become leader, and a
     * joining node to be admitted.
     *
     * @param joins whether any response counts as progress, because a joining node does not report how much it has
     *     received
     * @param isEnough ends the wait before the node serves
     */
    private void awaitServing(
            ManagedNode node, boolean joins, Predicate<Optional<NodeProgress>> isEnough, ProgressListener listener) {
        long[] responses = {0};
        timeouts()
                .awaitCondition(
                        timeouts().progress(),
                        () -> {
                            if (node.isReady()) {
                                return Optional.empty();
                            }
                            Optional<NodeProgress> now = node.progress();
                            if (isEnough.test(now)) {
                                return Optional.empty();
                            }
                            responses[0] += now.isPresent() ? 1 : 0;
                            if (now.isEmpty()) {
                                requireRunning(node);
                            }
                            if (joins && !nodes.bootstrapNode().isReady()) {
                                requireRunning(nodes.bootstrapNode());
                                return Optional.of(new UnmetCondition(
                                        "waiting for " + nodes.bootstrapNode().id() + ", which is not ready", 0));
                            }
                            long applied = now.map(NodeProgress::applied).orElse(0L);
                            String status = now.filter(reported -> reported.applied() < reported.last())
                                    .map(reported ->
                                            "applying log entry " + reported.applied() + " of " + reported.last())
                                    .orElse("not ready yet");
                            return Optional.of(new UnmetCondition(status, joins ? responses[0] : applied));
                        },
                        listener::note,
                        status -> responses[0] == 0
                                ? new RunningNodeUnreachableException(node.id(), node.http())
                                : CtlException.timeout(
                                        node.id() + " is running, but is not serving clients yet: " + status,
                                        command("raftkvctl node logs %s; to wait longer: --timeout 1h", node.id())));
    }
}
