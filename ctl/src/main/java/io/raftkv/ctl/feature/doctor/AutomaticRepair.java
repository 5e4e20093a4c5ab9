package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.ConfirmationPrompt;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.UnfinishedOperation;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Applies the diagnosed findings' automatic fixes, for {@code raftkvctl doctor --fix}. */
record AutomaticRepair(Invocation invocation, List<DoctorFinding> findings) {
    boolean isPossible() {
        return !fixes().isEmpty();
    }

    void run(ChangeOptions change) throws IOException {
        Map<String, Runnable> fixes = fixes();
        if (fixes.isEmpty()
                && findings.stream().noneMatch(finding -> finding.code().equals(UnfinishedOperation.RUNNING))) {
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
                .filter(finding -> !finding.code().equals("NODE_DRAINED") || !hasFailure(finding.node()))
                .flatMap(finding -> finding.automaticFix().stream())
                .forEach(fix -> fixes.putIfAbsent(fix.description(), fix.action()));
        return fixes;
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
        LeaseResponse lease;
        try {
            lease = invocation.client().lease();
        } catch (CtlException leaseUnknown) {
            return leaseUnknown.exitCode() != ExitCode.ACCESS_DENIED;
        }
        if (lease.held()) {
            throw new CtlException(
                    ExitCode.LOCKED,
                    lease.holder() + " is changing the cluster: " + lease.operation() + "; nothing was changed",
                    "retry when that operation has finished: raftkvctl lease show");
        }
        return true;
    }
}
