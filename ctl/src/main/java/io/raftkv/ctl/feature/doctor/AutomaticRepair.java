package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.LeaseAdminClient;
import io.raftkv.ctl.base.cluster.NodeStarter;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.ConfirmationPrompt;
import io.raftkv.ctl.cli.Invocation;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies the diagnosed findings' automatic fixes, for {@code raftkvctl doctor --fix}. */
record AutomaticRepair(Invocation invocation, List<DoctorFinding> findings) {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    boolean isPossible() {
        return !fixes().isEmpty();
    }

    void run(ChangeOptions change) throws IOException {
        Map<String, Runnable> fixes = fixes();
        if (fixes.isEmpty()
                && findings.stream().noneMatch(finding -> finding.kind() == FindingCode.OPERATION_RUNNING)) {
            invocation.info("none of these problems can be repaired automatically");
            return;
        }
        if (!requireLeaseFree()) {
            invocation.warn("nothing was changed: an admin token is needed to check for unfinished operations");
            return;
        }
        Plan plan = new Plan("Repair " + invocation.context().name(), List.copyOf(fixes.keySet()), List.of());
        if (fixes.isEmpty() || !new ConfirmationPrompt(invocation, change).confirm(plan)) {
            return;
        }
        requireLeaseFree(); // an operation may have started during the prompt
        fixes.forEach((description, action) -> {
            try {
                action.run();
                invocation.success(description);
            } catch (CtlException e) {
                invocation.output().failed(description + ": " + e.getMessage());
            }
        });
        invocation.info("to check again: raftkvctl doctor");
    }

    /** Returns the fixes by description. A drained node that also has a failure stays drained. */
    private Map<String, Runnable> fixes() {
        Map<String, Runnable> fixes = new LinkedHashMap<>();
        findings.stream()
                .flatMap(finding ->
                        finding.automaticFix().or(() -> fixFor(finding.finding().advice())).stream())
                .forEach(fix -> fixes.putIfAbsent(fix.description(), fix.action()));
        return fixes;
    }

    /** A remedy that has to wait, or that begins with a repair by the operator, has another first action. */
    private Optional<AutomaticFix> fixFor(Remedy remedy) {
        return Optional.ofNullable(remedy).map(known -> known.actions().get(0)).map(action -> switch (action.kind()) {
            case START ->
                new AutomaticFix(
                        "start the service of " + action.target(),
                        () -> NodeStarter.start(invocation.cluster().node(action.target()), START_TIMEOUT));
            case UNDRAIN ->
                hasFailure(action.target())
                        ? null
                        : new AutomaticFix(
                                "undrain " + action.target(),
                                () -> invocation.cluster().node(action.target()).undrain());
            default -> null;
        });
    }

    private boolean hasFailure(String node) {
        return findings.stream().anyMatch(other -> other.finding().isFailure() && node.equals(other.node()));
    }

    /**
     * Fails if an operation holds the lease.
     *
     * @return false if the token may not read the lease, and therefore cannot read operation records either
     */
    private boolean requireLeaseFree() {
        Optional<LeaseResponse> active;
        try {
            active = LeaseAdminClient.readActive(invocation.client());
        } catch (CtlException leaseUnknown) {
            return leaseUnknown.exitCode() != ExitCode.ACCESS_DENIED;
        }
        if (active.isPresent()) {
            LeaseResponse lease = active.get();
            throw new CtlException(
                    ExitCode.LOCKED,
                    lease.holder() + " is changing the cluster: " + lease.operation() + "; nothing was changed",
                    "retry when that operation has finished: raftkvctl lease show");
        }
        return true;
    }
}
