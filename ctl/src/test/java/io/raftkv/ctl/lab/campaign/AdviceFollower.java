package io.raftkv.ctl.lab.campaign;

import io.raftkv.api.ExitCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** An operator who does what the printed text says, and repairs the injected fault only when it asks for that. */
final class AdviceFollower {
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(40);
    private static final int REMEDIES_MAX = 6;
    private static final int DEPTH_MAX = 3;

    private final Scene scene;
    private final Workstation workstation;
    private final Condition condition;
    private final RepetitionCheck repetitions;
    private volatile boolean repaired;
    private Optional<CommandResult> lastSuccess = Optional.empty();

    AdviceFollower(Scene scene, RepetitionCheck repetitions) {
        this.scene = scene;
        this.workstation = scene.workstation();
        this.condition = scene.spec().condition();
        this.repetitions = repetitions;
    }

    static Optional<Remedy> remedyOf(CommandResult result) {
        return result.advice().map(Remedy::primary);
    }

    /** Follows a failed command's advice. If that advice only leads to a diagnosis, follows the advice of doctor. */
    void follow(CommandResult failure) throws Exception {
        lastSuccess = Optional.empty();
        Optional<Remedy> remedy = remedyOf(failure);
        if (remedy.isPresent() && apply(remedy.get(), 0)) {
            return;
        }
        applyFirst(doctor().stream()
                // The caller decides between resuming and aborting, and lost hosts cannot be repaired.
                .filter(finding -> !finding.code().equals("OPERATION_INTERRUPTED"))
                .filter(finding -> finding.node().equals(scene.target())
                        || !scene.deployment().isPoweredOff(finding.node()))
                .toList());
    }

    /** Returns the advised command that succeeded in the last call of {@link #follow}, if any. */
    Optional<CommandResult> lastSuccess() {
        return lastSuccess;
    }

    /** Follows the advice of doctor until it reports no problem. */
    void followDoctor() throws Exception {
        Instant deadline = Instant.now().plus(SETTLE_TIMEOUT);
        int remedies = 0;
        for (List<Finding> findings = doctor(); !findings.isEmpty(); findings = doctor()) {
            if (remedies < REMEDIES_MAX && applyFirst(findings)) {
                remedies++;
                deadline = Instant.now().plus(SETTLE_TIMEOUT);
            }
            if (Instant.now().isAfter(deadline)) {
                throw new AssertionError("the advice of doctor does not resolve " + findings);
            }
        }
    }

    private List<Finding> doctor() throws Exception {
        return Finding.of(workstation, Finding.DOCTOR);
    }

    /** Applies the first remedy that would change the situation, and returns whether there was one. */
    private boolean applyFirst(List<Finding> findings) throws Exception {
        for (Finding finding : findings) {
            if (apply(Remedy.primary(finding.remedy()), 0)) {
                return true;
            }
        }
        return false;
    }

    /** Returns false if the remedy contains nothing that would change the situation. */
    private boolean apply(Remedy remedy, int depth) throws Exception {
        if (!repaired && condition.isRepairedBy(remedy.text())) {
            workstation.note("following the advice: " + remedy.text());
            repair();
            repetitions.recordRepair();
            awaitRecovery();
            return true;
        }
        Optional<String> command = remedy.command();
        if (command.isEmpty()) {
            return false;
        }
        CommandResult result = workstation.runConfirmed(command.get());
        repetitions.record(result);
        if (result.succeeded()) {
            lastSuccess = Optional.of(result);
            return true;
        }
        // An advised command may discover a deeper cause, such as an unreachable host, but it has to be valid.
        Optional<Remedy> next = remedyOf(result);
        if (result.is(ExitCode.USAGE)
                || result.is(ExitCode.NOT_FOUND)
                || depth == DEPTH_MAX
                || next.isEmpty()
                || !apply(next.get(), depth + 1)) {
            throw new AssertionError("the advice '" + remedy.text() + "' does not work: " + result);
        }
        return true;
    }

    /** Gives the cluster time to notice a repair. The result is ignored, because other problems may remain. */
    private void awaitRecovery() throws Exception {
        workstation.run("raftkvctl wait --for=healthy --timeout 20s");
    }

    synchronized void repair() throws Exception {
        if (!repaired) {
            condition.repair(scene);
            repaired = true;
        }
    }
}
