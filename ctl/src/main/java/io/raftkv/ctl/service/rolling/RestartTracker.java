package io.raftkv.ctl.service.rolling;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.ExitReason;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeStarter;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.QuorumWatch;
import io.raftkv.ctl.base.cluster.SnapshotTransferMeter;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.host.ExitLogReader;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.ReinstalledMemberException;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.output.CtlException;
import java.util.Optional;
import java.util.function.Consumer;

/** Tracks one node's progress through a rolling update by querying the node and its service. */
final class RestartTracker {
    private final Cluster cluster;
    private final String clusterId;
    private final long epoch;
    private final RollingUpdateTarget initial;
    private final ManagedNode node;

    RestartTracker(Cluster cluster, String clusterId, long epoch, RollingUpdateTarget initial) {
        this.cluster = cluster;
        this.clusterId = clusterId;
        this.epoch = epoch;
        this.initial = initial;
        this.node = cluster.node(initial.id());
    }

    /**
     * Marks an unresponsive node as hung if its service is running, for example with a closed port or in a crash loop.
     * Such a node must be stopped first.
     *
     * @throws ReinstalledMemberException if the node would not start as a member
     */
    static RollingUpdateTarget withServiceState(Cluster cluster, RollingUpdateTarget observed) {
        if (observed.bootId() != null) {
            return observed;
        }
        try {
            ManagedNode node = cluster.node(observed.id());
            boolean running = !node.service().status().isDown();
            if (!running) {
                NodeStarter.requireNoEmptyStore(node);
            }
            return new RollingUpdateTarget(observed.id(), null, observed.voter(), observed.led(), running);
        } catch (HostException unreachable) {
            return observed; // the node's step reports the error; the plan can be shown without the host
        }
    }

    ManagedNode node() {
        return node;
    }

    String id() {
        return initial.id();
    }

    /**
     * Returns the stage, waiting while a starting or stopping process does not respond. A process that was hung from
     * the start counts as the original until a new process responds.
     *
     * @throws CtlException with {@link ExitCode#TIMEOUT} if the stage remains unknown
     */
    RestartStage stage() {
        if (initial.hung()) {
            return observedStage().orElse(RestartStage.BEFORE);
        }
        return cluster.timeouts()
                .poll(
                        cluster.timeouts().progress(),
                        this::observedStage,
                        () -> CtlException.timeout(
                                id() + " does not respond, although its service is running",
                                command(
                                        "check raftkvctl node logs %s; if the node hangs: raftkvctl node stop %s, then resume",
                                        id(), id())));
    }

    /** Returns whether the node has left the cluster, in which case its host may have another use by now. */
    boolean wasRemoved() {
        ClusterStatus status = cluster.status();
        return status.hasLeader()
                && (status.drift().isRemoved(id()) || status.node(id()).isEmpty());
    }

    /** Returns whether the node has lost its data and configuration since the update was planned. */
    boolean wasReinstalled() {
        return cluster.status().node(id()).filter(NodeStatus::isUp).isEmpty()
                && node.service().isFreshInstallation();
    }

    /** Returns whether the process has exited, first waiting for any stop in progress. */
    boolean isDown() {
        if (node.service().status().state() == ServiceState.STOPPING) {
            node.service().stop(cluster.timeouts().stop());
        }
        return node.service().status().isDown();
    }

    /** Returns whether the original process is still running, as far as can be determined without waiting. */
    boolean isOriginalProcess() {
        return observedStage().map(RestartStage.BEFORE::equals).orElse(initial.hung());
    }

    /** Returns the current stage, or empty if the process is running but does not respond. */
    private Optional<RestartStage> observedStage() {
        Optional<NodeStatus> observed = cluster.status().node(id()).filter(NodeStatus::isUp);
        if (observed.isPresent() && observed.get().bootId() != null) {
            requireSameCluster(observed.get().cluster());
            return Optional.of(
                    observed.get().bootId().equals(initial.bootId()) ? RestartStage.BEFORE : RestartStage.AFTER);
        }
        ServiceStatus status = node.service().status();
        return status.isDown() || status.isAwaitingRestart() ? Optional.of(RestartStage.DOWN) : Optional.empty();
    }

    /** @throws CtlException if the node reports a different cluster or epoch */
    private void requireSameCluster(String tag) {
        String expected = clusterId + "/" + epoch;
        if (tag != null && !tag.equals(expected)) {
            throw CtlException.refused(
                    id() + " now belongs to cluster " + tag + ", but this operation started with " + expected,
                    command("raftkvctl node describe %s", id()));
        }
    }

    /** Returns whether the original process has exited. An unreachable host counts as an exit. */
    boolean hasOriginalProcessExited() {
        try {
            return initial.bootId() != null && (wasRemoved() || stage() != RestartStage.BEFORE);
        } catch (HostException e) {
            if (e.problem() != HostProblem.HOST_UNREACHABLE) {
                throw e;
            }
            return true;
        }
    }

    /**
     * Returns whether the new process is serving and has caught up. Waits out transient problems such as an election.
     */
    boolean isRecovered() {
        QuorumWatch watch = new QuorumWatch(cluster);
        try {
            cluster.timeouts()
                    .awaitCondition(
                            cluster.timeouts().agreement(),
                            () -> unmetCondition(watch),
                            message -> {},
                            message -> new CtlException(ExitCode.TIMEOUT, message));
            return true;
        } catch (CtlException e) {
            if (e.exitCode() != ExitCode.TIMEOUT) {
                throw e;
            }
            return false;
        }
    }

    /** Blames the other voters for a missing leader only while this node is running. */
    private Optional<UnmetCondition> unmetCondition(QuorumWatch watch) {
        ClusterStatus status = cluster.status();
        if (status.node(id()).filter(NodeStatus::isUp).isPresent()) {
            watch.requireLeaderPossible(status);
        }
        return unmetCondition(status);
    }

    /** Returns the reason that the node has not recovered yet, if any. */
    Optional<UnmetCondition> unmetCondition(ClusterStatus clusterStatus) {
        NodeStatus observed = clusterStatus.node(id()).orElse(null);
        if (observed == null || !observed.isUp() || observed.bootId() == null) {
            return unmet(0, "its agent does not respond yet");
        }
        requireSameCluster(observed.cluster());
        long applied = observed.appliedIndex() == null ? 0 : observed.appliedIndex();
        if (observed.bootId().equals(initial.bootId())) {
            return unmet(applied, "its old process is still running");
        }
        if (observed.isDraining()) {
            return unmet(applied, "it is drained");
        }
        if (!clusterStatus.hasLeader()) {
            return unmet(applied, "there is no leader");
        }
        if (observed.isVoter() && !observed.votes()) {
            return unmet(applied, "it does not vote yet");
        }
        boolean leads = clusterStatus.leader().equals(id());
        if (!leads && !observed.isCaughtUp()) {
            return unmet(applied, "lag " + (observed.lag() == null ? "not known" : observed.lag()));
        }
        return node.isReady() ? Optional.empty() : unmet(applied, "it is not ready");
    }

    private static Optional<UnmetCondition> unmet(long applied, String message) {
        return Optional.of(new UnmetCondition(message, applied));
    }

    /**
     * Starts the node if it is down, and waits until it is serving.
     *
     * @throws CtlException if the service exits, or the node stops making progress before it is ready
     */
    void startAndAwaitReady(Consumer<String> listener) {
        // If systemd is waiting to retry a failed start, start the service immediately to get its exit reason.
        if (isDown() || node.service().status().isAwaitingRestart()) {
            listener.accept("its service is starting");
            NodeStarter.start(node, cluster.timeouts().start());
        }
        QuorumWatch watch = new QuorumWatch(cluster);
        CrashLoopDetector failures = new CrashLoopDetector();
        SnapshotTransferMeter transfer = new SnapshotTransferMeter(node, cluster.timeouts());
        cluster.timeouts()
                .awaitCondition(
                        cluster.timeouts().progress(),
                        () -> {
                            Optional<UnmetCondition> unmetCondition = unmetCondition(watch);
                            unmetCondition.ifPresent(condition -> requireRunning(failures));
                            return unmetCondition.map(condition -> condition.plus(transfer.growthBytes()));
                        },
                        listener,
                        message -> CtlException.timeout(
                                id() + " was started, but did not become ready in time: " + message,
                                command(
                                        "raftkvctl node logs %s; to check its network and disk: raftkvctl doctor",
                                        id())));
    }

    /** Detects a crash loop. systemd keeps restarting such a service, so it never appears to be down. */
    private static final class CrashLoopDetector {
        private static final int MAX = 3;

        private int count;
        private boolean awaitingRestart;

        boolean isCrashLooping(ServiceStatus status) {
            if (status.isAwaitingRestart() && !awaitingRestart) {
                count++;
            }
            awaitingRestart = status.isAwaitingRestart();
            return count >= MAX;
        }
    }

    private void requireRunning(CrashLoopDetector failures) {
        ServiceStatus status = node.service().status();
        if (failures.isCrashLooping(status)) {
            Optional<ExitReason> reason = ExitLogReader.find(node.service());
            throw CtlException.failure(
                    id() + " exits on every start"
                            + reason.map(why -> ": " + why.message()).orElse(""),
                    reason.flatMap(ExitReason::remedy).orElse(command("raftkvctl node logs %s", id())));
        }
        if (status.isDown()) {
            throw CtlException.failure(
                    id() + " was started, but its service is " + status.state().label() + " again: " + status.detail(),
                    command("raftkvctl node logs %s", id()));
        }
    }
}
