package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.LeaseAdminClient;
import io.raftkv.ctl.base.cluster.NodeStarter;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.Action;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationCatalog;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies the diagnosed findings' automatic fixes, for {@code raftkvctl doctor --fix}. */
record AutomaticRepair(Invocation invocation, ClusterFacts facts, List<DoctorFinding> findings) {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    boolean isPossible() {
        return !fixes(facts.status().hasLeader() ? nodeActions() : List.of()).isEmpty();
    }

    void run() throws IOException {
        List<Action> actions = nodeActions();
        if (fixes(actions).isEmpty()
                && findings.stream().noneMatch(finding -> finding.kind() == FindingCode.OPERATION_RUNNING)) {
            invocation.info("none of these problems can be repaired automatically");
            return;
        }
        boolean idle = isKnownToBeIdle();
        Map<String, Runnable> fixes = fixes(idle ? actions : List.of());
        if (!fixes.isEmpty()) {
            Plan plan = new Plan("Repair " + invocation.context().name(), List.copyOf(fixes.keySet()), List.of());
            Change.printing(invocation, plan, Consent.ALWAYS, () -> repair(actions, idle))
                    .run();
        }
        requireIdle(idle, actions);
    }

    private ExitCode repair(List<Action> actions, boolean wasIdle) {
        boolean idle = isKnownToBeIdle() && wasIdle; // an operation may have started during the prompt
        fixes(idle ? actions : List.of()).forEach(this::apply);
        invocation.info("to check again: raftkvctl doctor");
        requireIdle(idle, actions);
        return ExitCode.OK;
    }

    private static void requireIdle(boolean idle, List<Action> actions) {
        if (!idle && !actions.isEmpty()) {
            throw new CtlException(
                    ExitCode.UNHEALTHY,
                    "no node was started or undrained: it takes a leader and admin access to rule out another administrator's operation",
                    "if no other administrator is changing the cluster: "
                            + actions.stream().map(Action::command).collect(Collectors.joining(" && ")));
        }
    }

    private void apply(String description, Runnable fix) {
        try {
            fix.run();
            invocation.success(description);
        } catch (CtlException e) {
            invocation.output().failed(description + ": " + e.getMessage());
        }
    }

    /** Returns the findings' own fixes and those for the given actions, by description. */
    private Map<String, Runnable> fixes(List<Action> actions) {
        Map<String, Runnable> fixes = new LinkedHashMap<>();
        findings.stream()
                .flatMap(finding -> finding.automaticFix().stream())
                .forEach(fix -> fixes.putIfAbsent(fix.description(), fix.action()));
        for (Action action : actions) {
            String id = action.target();
            if (action.kind() == ActionKind.START) {
                fixes.put(
                        "start the service of " + id,
                        () -> NodeStarter.start(invocation.cluster().node(id), START_TIMEOUT));
            } else {
                fixes.put("undrain " + id, () -> invocation.cluster().node(id).undrain());
            }
        }
        return fixes;
    }

    /**
     * Returns the advised starts and undrains. A remedy that has to wait, or that begins with a repair by the operator, has
     * another first action. A drained node that also has a failure stays drained.
     */
    private List<Action> nodeActions() {
        return findings.stream()
                .flatMap(finding -> Stream.ofNullable(finding.finding().advice()))
                .map(remedy -> remedy.actions().get(0))
                .filter(action -> action.kind() == ActionKind.START
                        || (action.kind() == ActionKind.UNDRAIN && !hasFailure(action.target())))
                .distinct()
                .toList();
    }

    private boolean hasFailure(String node) {
        return findings.stream().anyMatch(other -> other.finding().isFailure() && node.equals(other.node()));
    }

    /**
     * Returns whether the leader confirms that the lease is free, and that the diagnosis knew every unfinished operation.
     *
     * @throws CtlException if an operation holds the lease
     */
    private boolean isKnownToBeIdle() {
        LeaseResponse lease;
        try {
            lease = invocation
                    .agentOf(invocation.clusterProbe().collect().requireLeader())
                    .lease();
        } catch (CtlException unknown) {
            return false;
        }
        if (LeaseAdminClient.isActive(lease)) {
            throw new CtlException(
                    ExitCode.LOCKED,
                    lease.holder() + " is changing the cluster: " + lease.operation() + "; nothing was changed",
                    "retry when that operation has finished: raftkvctl lease show");
        }
        List<String> diagnosed =
                facts.operations().stream().map(KnownOperation::id).toList();
        return (!lease.held() || lease.expiresInMs() != null)
                && new OperationCatalog(invocation)
                        .readCluster()
                        .filter(records -> records.operations().stream()
                                .allMatch(each -> each.ended().isPresent() || diagnosed.contains(each.id())))
                        .isPresent();
    }
}
