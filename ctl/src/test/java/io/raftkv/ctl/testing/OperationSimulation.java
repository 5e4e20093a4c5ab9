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

/** An operation on a simulated cluster, carried out by one process after another, as each is cut short. */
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

    /** Resumed until it is done. */
    public void endAfterInterruptions() throws IOException {
        interruptSometimes(false);
        run(false);
        assertThat(journal.ending()).contains(OperationOutcome.DONE);
        assertThat(cluster.violations).isEmpty();
    }

    /** @return false if nothing was left to abort, or one of these steps had begun */
    public boolean abortsAfterInterruptions(Class<? extends Step> noWayBack) throws IOException {
        interruptSometimes(false);
        if (journal.ending().isPresent() || hasBegun(noWayBack)) {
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

    /** Processes that die, or come to the end. */
    private void interruptSometimes(boolean back) throws IOException {
        for (int i = random.nextInt(INTERRUPTIONS_MAX); i >= 0; i--) {
            boolean power = random.nextInt(3) == 0;
            if (power) {
                journal.cutPowerAfter(1 + random.nextInt(WRITES_MAX));
            } else {
                cluster.killAtCall(1 + random.nextInt(CALLS_MAX));
            }
            try {
                run(back);
            } catch (SimulatedCluster.Killed | IOException | CtlException cutShort) {
                // A node that stops just when it is asked: the next process looks again.
            }
            cluster.letLive();
            if (power) {
                journal.losePower(Survival.values()[random.nextInt(Survival.values().length)]);
            } else {
                journal.loseProcess();
            }
        }
    }

    private void run(boolean back) throws IOException {
        try (LockedOperation open = journal.open(procedure)) {
            if (open.operation().ended().isPresent()) {
                return;
            }
            if (back) {
                journal.run(procedure, open).rollBack(SimulatedJournal.operator());
            } else {
                journal.run(procedure, open).execute();
            }
        }
    }
}
