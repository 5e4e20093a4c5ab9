package io.raftkv.ctl.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.NullNode;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.OperationOutcome;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.SimulatedJournal;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.SimulatedDisk.Survival;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Runs an operation on a simulated cluster. Each simulated raftkvctl process may be killed or lose power, and the next
 * process continues from the journal.
 */
public final class OperationSimulation {
    private static final int INTERRUPTIONS_MAX = 10;
    private static final int CALLS_MAX = 60;
    private static final int WRITES_MAX = 14;

    public final SimulatedCluster cluster;
    private final Random random;
    private final SimulatedJournal journal;
    private final Procedure procedure;

    public OperationSimulation(Random random, SimulatedCluster cluster, List<Step> steps) throws IOException {
        this.random = random;
        this.cluster = cluster;
        this.journal = new SimulatedJournal(random.nextLong());
        this.procedure = new Procedure(
                "test", "Change", "context prod", Optional.empty(), NullNode.getInstance(), steps, List.of());
    }

    /** Interrupts the operation at random, resumes it to completion, and asserts that no safety rule was violated. */
    public void completeDespiteInterruptions() throws IOException {
        interruptSometimes(false);
        run(false);
        assertThat(journal.ending()).contains(OperationOutcome.DONE);
        assertThat(cluster.violations).isEmpty();
    }

    /**
     * Interrupts the operation and then its rollback at random, and completes the rollback.
     *
     * @return false, without rolling back, if the operation has already ended or an irreversible step has begun
     */
    public boolean abortsAfterInterruptions(Class<? extends Step> irreversibleStep) throws IOException {
        interruptSometimes(false);
        if (journal.ending().isPresent() || hasBegun(irreversibleStep)) {
            return false;
        }
        interruptSometimes(true);
        run(true);
        assertThat(journal.ending()).contains(OperationOutcome.ABORTED);
        assertThat(cluster.violations).isEmpty();
        return true;
    }

    private boolean hasBegun(Class<? extends Step> kind) throws IOException {
        return journal.operation()
                .filter(operation -> operation.steps().stream()
                        .anyMatch(state -> state.mayHaveActed()
                                && kind.isInstance(procedure.steps().get(state.number() - 1))))
                .isPresent();
    }

    /** Runs a random number of processes, each of which is interrupted unless it finishes first. */
    private void interruptSometimes(boolean rollingBack) throws IOException {
        for (int i = random.nextInt(INTERRUPTIONS_MAX); i >= 0; i--) {
            boolean losesPower = random.nextInt(3) == 0;
            if (losesPower) {
                journal.cutPowerAfter(1 + random.nextInt(WRITES_MAX));
            } else {
                cluster.killAtCall(1 + random.nextInt(CALLS_MAX));
            }
            try {
                run(rollingBack);
            } catch (SimulatedCluster.Killed | IOException | CtlException interrupted) {
                // The process was interrupted, or a node stopped during a request. The next process retries.
            }
            cluster.cancelKill();
            if (losesPower) {
                journal.losePower(Survival.values()[random.nextInt(Survival.values().length)]);
            } else {
                journal.loseProcess();
            }
        }
    }

    private void run(boolean rollingBack) throws IOException {
        try (LockedOperation open = journal.open(procedure)) {
            if (open.operation().ended().isPresent()) {
                return;
            }
            if (rollingBack) {
                journal.run(procedure, open).rollBack(SimulatedJournal.operator());
            } else {
                journal.run(procedure, open).execute();
            }
        }
    }
}
