package io.raftkv.ctl.lab.campaign;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.remedy.Action;
import io.raftkv.ctl.base.remedy.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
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

    /** Follows a failed command's advice. If that advice only leads to a diagnosis, follows the advice of doctor. */
    void follow(CommandResult failure) throws Exception {
        lastSuccess = Optional.empty();
        if (failure.advisedCommand().isPresent()) {
            run(failure.advisedCommand().get(), 0);
        } else {
            followDoctorOnce();
        }
    }

    private boolean followDoctorOnce() throws Exception {
        return applyFirst(doctor().stream()
                // The caller decides between resuming and aborting, and lost hosts cannot be repaired.
                .filter(finding -> !finding.code().equals("OPERATION_INTERRUPTED"))
                .filter(finding -> finding.node().equals(scene.target())
                        || !scene.deployment().isPoweredOff(finding.node()))
                // Only one remedy is applied, and the caller is waiting for the target.
                .sorted(Comparator.comparing(finding -> !finding.node().equals(scene.target())))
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
            if (!finding.actions().isEmpty()
                    && apply(Remedy.of(finding.actions()).first())) {
                return true;
            }
        }
        return false;
    }

    /** Returns false if the action would not change the situation. */
    private boolean apply(Action action) throws Exception {
        if (!repaired && condition.isRepairedBy(action)) {
            workstation.note("following the advice: " + action);
            repair();
            repetitions.recordRepair();
            awaitRecovery();
            return true;
        }
        Optional<String> command = Finding.commandOf(action);
        if (command.isPresent()) {
            run(command.get(), 0);
        }
        return command.isPresent();
    }

    private void run(String command, int depth) throws Exception {
        CommandResult result = workstation.runConfirmed(command);
        repetitions.record(result);
        if (result.succeeded()) {
            lastSuccess = Optional.of(result);
            return;
        }
        // An advised command may discover a deeper cause, such as an unreachable host, but it has to be valid.
        boolean valid = !result.is(ExitCode.USAGE) && !result.is(ExitCode.NOT_FOUND) && depth < DEPTH_MAX;
        if (valid && result.advisedCommand().isPresent()) {
            run(result.advisedCommand().get(), depth + 1);
        } else if (!valid || repaired || !followDoctorOnce()) {
            throw new AssertionError("the advice '" + command + "' does not work: " + result);
        }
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
