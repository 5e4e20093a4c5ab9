package io.raftkv.ctl.service.rolling;

import static io.raftkv.ctl.base.remedy.ActionKind.REPEAT;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.host.LogQuery;
import io.raftkv.ctl.base.host.ReinstalledMemberException;
import io.raftkv.ctl.base.journal.OutdatedOperationException;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.ErrorMessages;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Updates one node while the others keep serving: stops, modifies, starts and monitors it. If the node is
 * unhealthy afterward, its change is rolled back and the operation stops.
 *
 * @param later the nodes that are updated after this one
 * @param before the nodes that were already updated; see {@link NodeUpdate#prefersUpdatedLeader}
 */
record RollingUpdateStep(
        String name,
        String description,
        Cluster cluster,
        RestartTracker tracker,
        List<RestartTracker> later,
        Set<String> before,
        NodeUpdate edit,
        boolean outageAccepted)
        implements Step {
    /** Matches the ERROR level in both agent log formats. */
    private static final Pattern ERROR = Pattern.compile(" ERROR |\"level\":\"ERROR\"");

    private static final int LINES_MAX = 2000;

    /** The problems that a setting or a binary can cause on a node that is ready. */
    private static final Set<String> CAUSED_PROBLEMS = Set.of(
            HealthProblem.NO_SPACE,
            HealthProblem.WRITES_FAILING,
            HealthProblem.READS_FAILING,
            HealthProblem.AUDIT,
            HealthProblem.CERTIFICATE);

    private String id() {
        return tracker.id();
    }

    /**
     * Skips the health check once work on a later node has begun, because this node may have no leader while that node
     * is down.
     */
    @Override
    public boolean isComplete() {
        if (tracker.wasRemoved()) {
            throw new OutdatedOperationException(
                    id() + " was removed from the cluster after this operation started",
                    REPEAT.instruct("repeat the command that started it"));
        }
        return edit.isApplied(id())
                && tracker.stage() == RestartStage.AFTER
                && (later.stream().anyMatch(RestartTracker::hasOriginalProcessExited) || tracker.isRecovered());
    }

    @Override
    public void requireReady() {
        if (tracker.stage() == RestartStage.BEFORE) {
            QuorumSafetyCheck.require(cluster, id(), outageAccepted, reason -> {});
        }
    }

    @Override
    public void execute(ProgressListener listener) {
        // This check precedes the change, because an edited configuration no longer equals the default.
        if (tracker.wasReinstalled()) {
            throw new ReinstalledMemberException(id());
        }
        try {
            Optional<NodeStatus> original = Optional.empty();
            if (!edit.isApplied(id()) || tracker.stage() == RestartStage.BEFORE) {
                edit.prepare(id());
                original = runningNode();
                stop(listener);
                listener.note("its service has stopped");
                edit.apply(id());
            }
            tracker.startAndAwaitReady(listener::note);
            if (!edit.observationPeriod().isZero()) {
                monitorHealth(listener);
                original.ifPresent(this::checkNewProblems);
            }
        } catch (RuntimeException failure) {
            throw rollBackAfterFailure(listener, failure);
        }
    }

    private void stop(ProgressListener listener) {
        if (tracker.isDown()) {
            return;
        }
        listener.note("checking that the cluster keeps quorum without this node");
        QuorumSafetyCheck.require(cluster, id(), outageAccepted, listener::note);
        if (isUp()) {
            new NodeDrainer(cluster, id(), edit.prefersUpdatedLeader() ? before : Set.of())
                    .moveLeadership(
                            listener::note,
                            () -> QuorumSafetyCheck.require(cluster, id(), outageAccepted, listener::note));
        }
        listener.note("its service is stopping");
        tracker.node().service().stop(cluster.timeouts().stop());
    }

    private boolean isUp() {
        return runningNode().isPresent();
    }

    private Optional<NodeStatus> runningNode() {
        return cluster.status().node(id()).filter(NodeStatus::isUp);
    }

    private void monitorHealth(ProgressListener listener) {
        Timeouts timeouts = cluster.timeouts();
        Deadline healthyUntil = Deadline.in(edit.observationPeriod());
        Deadline overallDeadline = Deadline.in(timeouts.progress().plus(edit.observationPeriod()));
        while (!healthyUntil.isExpired()) {
            listener.note("checking that the node stays healthy");
            Optional<UnmetCondition> missing = tracker.unmetCondition(cluster.status());
            if (missing.isPresent() && overallDeadline.isExpired()) {
                throw CtlException.timeout(
                        id() + " did not stay healthy: " + missing.get().description(), remedy());
            }
            if (missing.isPresent()) {
                tracker.startAndAwaitReady(listener::note);
                healthyUntil = Deadline.in(edit.observationPeriod());
            }
            healthyUntil.pause(timeouts.pollInterval());
        }
        edit.verify(id());
        checkLog();
    }

    /** A change that breaks one node would break them all. A problem that the node already had must not block its repair. */
    private void checkNewProblems(NodeStatus original) {
        runningNode().stream()
                .flatMap(node -> node.problems().stream())
                .filter(problem -> CAUSED_PROBLEMS.contains(problem.code()) && !original.reports(problem.code()))
                .findFirst()
                .ifPresent(problem -> edit.onNewError(CtlException.failure(problem.message(), remedy())));
    }

    private String remedy() {
        return command("raftkvctl node logs %s", id());
    }

    private void checkLog() {
        Optional<Long> uptime = cluster.status().node(id()).map(NodeStatus::uptimeSeconds);
        if (uptime.isEmpty()) {
            return;
        }
        LogQuery sinceStart = new LogQuery(Optional.of(Duration.ofSeconds(uptime.get() + 1)), LINES_MAX, false);
        String[] first = new String[1];
        tracker.node().service().log(sinceStart, line -> {
            if (first[0] == null && ERROR.matcher(line).find()) {
                first[0] = line;
            }
        });
        if (first[0] != null) {
            edit.onNewError(
                    CtlException.failure(id() + " has logged an error since it started: " + first[0], remedy()));
        }
    }

    private RuntimeException rollBackAfterFailure(ProgressListener listener, RuntimeException failure) {
        if (CtlException.exitCodeOf(failure) == ExitCode.NO_LEADER && !tracker.isOriginalProcess()) {
            return failure; // other voters have failed, and stopping this node again would not help
        }
        boolean altered = !edit.isRolledBack(id());
        if (!altered && edit.isApplied(id()) && !tracker.isOriginalProcess()) {
            return failure; // nothing to roll back, so another start would fail the same way
        }
        String reason = ErrorMessages.of(failure);
        try {
            restore(listener);
        } catch (RuntimeException rollbackFailure) {
            failure.addSuppressed(rollbackFailure);
            return failure;
        }
        if (!altered) {
            return failure;
        }
        return new CtlException(
                ExitCode.ROLLED_BACK,
                id() + " was unhealthy after '" + description + "' and was rolled back: " + reason,
                remedy() + "; nodes that were changed earlier keep the change until you roll back the operation",
                failure);
    }

    private void restore(ProgressListener listener) {
        if (!edit.isRolledBack(id())) {
            edit.prepareRollback(id());
            stop(listener);
            listener.note("rolling back the node");
            edit.rollBack(id());
        }
        if (!tracker.isOriginalProcess()) {
            tracker.startAndAwaitReady(listener::note);
        }
    }

    @Override
    public UndoResult undo(ProgressListener listener) {
        if (tracker.wasRemoved()) {
            return UndoResult.undone(id() + " is no longer a member, so its host was not changed");
        }
        if (tracker.wasReinstalled()) {
            boolean soleNode = cluster.status().nodes().size() == 1;
            return UndoResult.undone(id() + " was reinstalled, so it was not started; "
                    + (soleNode ? ReinstalledMemberException.SOLE_NODE_REMEDY : "see raftkvctl doctor"));
        }
        restore(listener);
        return UndoResult.UNDONE;
    }
}
