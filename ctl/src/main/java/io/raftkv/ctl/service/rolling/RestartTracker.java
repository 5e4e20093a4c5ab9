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
    private final RollingUpdateTarget begun;
    private final ManagedNode node;

    RestartTracker(Cluster cluster, RollingUpdate change, RollingUpdateTarget begun) {
        this.cluster = cluster;
        this.change = change;
        this.begun = begun;
        this.node = cluster.node(begun.id());
    }

    /**
     * A node that does not answer may run all the same, with a closed port or in one failing start after another: then
     * it has to be stopped first.
     */
    static RollingUpdateTarget asItsServiceSays(Cluster cluster, RollingUpdateTarget seen) {
        if (seen.bootId() != null) {
            return seen;
        }
        try {
            boolean runs = !cluster.node(seen.id()).service().status().isDown();
            return new RollingUpdateTarget(seen.id(), null, seen.voter(), seen.led(), runs);
        } catch (HostException outOfReach) {
            return seen; // its step says why; a plan can be shown without the host
        }
    }

    ManagedNode node() {
        return node;
    }

    String id() {
        return begun.id();
    }

    /**
     * Waits while this is not known: a process that is starting or stopping does not answer. One that did not from the
     * beginning is the old one until another answers.
     *
     * @throws CtlException {@link ExitCode#TIMEOUT} when it stays so
     */
    RestartStage stage() {
        if (begun.hung()) {
            return told().orElse(RestartStage.BEFORE);
        }
        return cluster.patience()
                .answer(
                        cluster.patience().progress(),
                        this::told,
                        () -> new CtlException(
                                ExitCode.TIMEOUT,
                                id() + " does not respond, although its service is running",
                                "check raftkvctl node logs " + id() + "; if the node hangs: raftkvctl node stop " + id()
                                        + ", then resume"));
    }

    /** Whether its process has ended. Somebody's stop that is under way comes to its end first. */
    boolean isDown() {
        if (node.service().status().state() == ServiceState.STOPPING) {
            node.service().stop(cluster.patience().stop());
        }
        return node.service().status().isDown();
    }

    /** Whether nobody has stopped it yet, as far as that is known now. */
    boolean isAsBefore() {
        return told().map(RestartStage.BEFORE::equals).orElse(begun.hung());
    }

    /** Empty while its process runs and does not answer. */
    private Optional<RestartStage> told() {
        Optional<NodeStatus> seen = cluster.status().node(id()).filter(NodeStatus::isUp);
        if (seen.isPresent() && seen.get().bootId() != null) {
            requireSameCluster(seen.get().cluster());
            return Optional.of(seen.get().bootId().equals(begun.bootId()) ? RestartStage.BEFORE : RestartStage.AFTER);
        }
        ServiceStatus status = node.service().status();
        return status.isDown() || status.isBetweenStarts() ? Optional.of(RestartStage.DOWN) : Optional.empty();
    }

    /** @throws CtlException when it answers from another cluster, or another epoch of it */
    private void requireSameCluster(String tag) {
        String known = change.clusterId() + "/" + change.epoch();
        if (tag != null && !tag.equals(known)) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    id() + " now belongs to cluster " + tag + ", but this operation started with " + known,
                    "raftkvctl node describe " + id());
        }
    }

    /** Whether its old process has ended, maybe with its whole machine. */
    boolean isTouched() {
        try {
            return begun.bootId() != null && stage() != RestartStage.BEFORE;
        } catch (HostException e) {
            if (e.problem() != HostProblem.HOST_UNREACHABLE) {
                throw e;
            }
            return true;
        }
    }

    /** Whether its new process serves and has caught up. Waits for temporary problems, such as an election, to pass. */
    boolean isBack() {
        try {
            cluster.patience()
                    .until(
                            cluster.patience().agreement(),
                            () -> missing(cluster.status()),
                            words -> {},
                            words -> new CtlException(ExitCode.TIMEOUT, words));
            return true;
        } catch (CtlException e) {
            if (e.exitCode() != ExitCode.TIMEOUT) {
                throw e;
            }
            return false;
        }
    }

    /** @return what it lacks */
    Optional<UnmetCondition> missing(ClusterStatus clusterStatus) {
        NodeStatus seen = clusterStatus.node(id()).orElse(null);
        if (seen == null || !seen.isUp() || seen.bootId() == null) {
            return lacks(0, "its agent does not respond yet");
        }
        requireSameCluster(seen.cluster());
        long applied = seen.appliedIndex() == null ? 0 : seen.appliedIndex();
        if (seen.bootId().equals(begun.bootId())) {
            return lacks(applied, "its old process is still running");
        }
        if (seen.isDraining()) {
            return lacks(applied, "it is drained");
        }
        if (!clusterStatus.hasLeader()) {
            return lacks(applied, "there is no leader");
        }
        if (seen.isVoter() && !seen.votes()) {
            return lacks(applied, "it does not vote yet");
        }
        boolean leads = clusterStatus.leader().equals(id());
        if (!leads && !seen.isCaughtUp()) {
            return lacks(applied, "lag " + (seen.lag() == null ? "not known" : seen.lag()));
        }
        return node.isReady() ? Optional.empty() : lacks(applied, "it is not ready");
    }

    private static Optional<UnmetCondition> lacks(long applied, String words) {
        return Optional.of(new UnmetCondition(words, applied));
    }

    /**
     * Starts what is down, and returns when the node serves.
     *
     * @throws CtlException when its service ends instead, or the node gets no further and does not serve
     */
    void bringBack(Consumer<String> listener) {
        // One that systemd has tried in vain is started at once, and says why it ends.
        if (isDown() || node.service().status().isBetweenStarts()) {
            listener.accept("its service is starting");
            node.service().start(cluster.patience().start());
        }
        CrashLoopDetector failures = new CrashLoopDetector();
        cluster.patience()
                .until(
                        cluster.patience().progress(),
                        () -> {
                            Optional<UnmetCondition> missing = missing(cluster.status());
                            missing.ifPresent(lack -> requireRunning(failures));
                            return missing;
                        },
                        listener,
                        words -> new CtlException(
                                ExitCode.TIMEOUT,
                                id() + " was started, but did not become ready in time: " + words,
                                "raftkvctl node logs " + id()));
    }

    /** A service that ends at each start is started again by systemd, so it never looks as if it were down. */
    private static final class CrashLoopDetector {
        private static final int MAX = 3;

        private int count;
        private boolean between;

        boolean areTooMany(ServiceStatus status) {
            if (status.isBetweenStarts() && !between) {
                count++;
            }
            between = status.isBetweenStarts();
            return count >= MAX;
        }
    }

    private void requireRunning(CrashLoopDetector failures) {
        ServiceStatus status = node.service().status();
        if (failures.areTooMany(status)) {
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
                    id() + " was started, but its service is " + status.state().word() + " again: " + status.detail(),
                    "raftkvctl node logs " + id());
        }
    }
}
