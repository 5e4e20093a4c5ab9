package io.raftkv.ctl.service.rolling;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.host.ExitReason;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.output.CtlException;
import java.util.Optional;
import java.util.function.Consumer;

/** What has happened to one node since a rolling change began, as reported by the node itself and by its service. */
final class RestartTracker {
    private final Cluster cluster;
    private final RollingUpdate change;
    private final RollingUpdateTarget initial;
    private final ManagedNode node;

    RestartTracker(Cluster cluster, RollingUpdate change, RollingUpdateTarget initial) {
        this.cluster = cluster;
        this.change = change;
        this.initial = initial;
        this.node = cluster.node(initial.id());
    }

    /**
     * A node that does not answer may run all the same, with a closed port or in one failing start after another: then
     * it has to be stopped first.
     */
    static RollingUpdateTarget withServiceState(Cluster cluster, RollingUpdateTarget observed) {
        if (observed.bootId() != null) {
            return observed;
        }
        try {
            boolean running = !cluster.node(observed.id()).service().status().isDown();
            return new RollingUpdateTarget(observed.id(), null, observed.voter(), observed.led(), running);
        } catch (HostException unreachable) {
            return observed; // its step says why; a plan can be shown without the host
        }
    }

    ManagedNode node() {
        return node;
    }

    String id() {
        return initial.id();
    }

    /**
     * Waits while this is not known: a process that is starting or stopping does not answer. One that did not from the
     * beginning is the old one until another answers.
     *
     * @throws CtlException {@link ExitCode#TIMEOUT} when it stays so
     */
    RestartStage stage() {
        if (initial.hung()) {
            return observedStage().orElse(RestartStage.BEFORE);
        }
        return cluster.timeouts()
                .poll(
                        cluster.timeouts().progress(),
                        this::observedStage,
                        () -> new CtlException(
                                ExitCode.TIMEOUT,
                                id() + " does not respond, although its service is running",
                                "check raftkvctl node logs " + id() + "; if the node hangs: raftkvctl node stop " + id()
                                        + ", then resume"));
    }

    /** Whether its process has ended. Somebody's stop that is under way comes to its end first. */
    boolean isDown() {
        if (node.service().status().state() == ServiceState.STOPPING) {
            node.service().stop(cluster.timeouts().stop());
        }
        return node.service().status().isDown();
    }

    /** Whether nobody has stopped it yet, as far as that is known now. */
    boolean isOriginalProcess() {
        return observedStage().map(RestartStage.BEFORE::equals).orElse(initial.hung());
    }

    /** Empty while its process runs and does not answer. */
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

    /** @throws CtlException when it answers from another cluster, or another epoch of it */
    private void requireSameCluster(String tag) {
        String expected = change.clusterId() + "/" + change.epoch();
        if (tag != null && !tag.equals(expected)) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    id() + " now belongs to cluster " + tag + ", but this operation started with " + expected,
                    "raftkvctl node describe " + id());
        }
    }

    /** Whether its old process has ended, maybe with its whole machine. */
    boolean hasOriginalProcessExited() {
        try {
            return initial.bootId() != null && stage() != RestartStage.BEFORE;
        } catch (HostException e) {
            if (e.problem() != HostProblem.HOST_UNREACHABLE) {
                throw e;
            }
            return true;
        }
    }

    /** Whether its new process serves and has caught up. Waits for temporary problems, such as an election, to pass. */
    boolean isRecovered() {
        try {
            cluster.timeouts()
                    .awaitCondition(
                            cluster.timeouts().agreement(),
                            () -> unmetCondition(cluster.status()),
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

    /** @return what it lacks */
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
     * Starts what is down, and returns when the node serves.
     *
     * @throws CtlException when its service ends instead, or the node gets no further and does not serve
     */
    void startAndAwaitReady(Consumer<String> listener) {
        // One that systemd has tried in vain is started at once, and says why it ends.
        if (isDown() || node.service().status().isAwaitingRestart()) {
            listener.accept("its service is starting");
            node.service().start(cluster.timeouts().start());
        }
        CrashLoopDetector failures = new CrashLoopDetector();
        cluster.timeouts()
                .awaitCondition(
                        cluster.timeouts().progress(),
                        () -> {
                            Optional<UnmetCondition> unmetCondition = unmetCondition(cluster.status());
                            unmetCondition.ifPresent(condition -> requireRunning(failures));
                            return unmetCondition;
                        },
                        listener,
                        message -> new CtlException(
                                ExitCode.TIMEOUT,
                                id() + " was started, but did not become ready in time: " + message,
                                "raftkvctl node logs " + id()));
    }

    /** A service that ends at each start is started again by systemd, so it never looks as if it were down. */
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
            Optional<ExitReason> reason = ExitReason.of(node.service());
            throw new CtlException(
                    ExitCode.FAILURE,
                    id() + " exits on every start"
                            + reason.map(why -> ": " + why.cause()).orElse(""),
                    reason.flatMap(ExitReason::remedy).orElse("raftkvctl node logs " + id()));
        }
        if (status.isDown()) {
            throw new CtlException(
                    ExitCode.FAILURE,
                    id() + " was started, but its service is " + status.state().label() + " again: " + status.detail(),
                    "raftkvctl node logs " + id());
        }
    }
}
