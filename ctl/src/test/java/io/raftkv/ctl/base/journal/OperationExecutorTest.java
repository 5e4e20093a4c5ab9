package io.raftkv.ctl.base.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how the steps of a journaled operation are run, resumed and rolled back. Each fake step adds a mark to the
 * target, and is complete once its mark exists.
 */
final class OperationExecutorTest {
    private static final Path JOURNAL = Path.of("/ops/9f2c.journal");
    private static final OperatorIdentity EVA = new OperatorIdentity("eva", null, "here", null);

    private final FakeOperationTarget target = new FakeOperationTarget(1, 0);
    private final SimulatedDisk disk = new SimulatedDisk(1);

    @BeforeEach
    void makeDirectory() throws IOException {
        disk.createDirectories(JOURNAL.getParent());
    }

    /** A fake step whose methods a test can override. */
    private class OverridableStep implements Step {
        private final Step step;

        OverridableStep(String name) {
            step = target.step(name, List.of(name));
        }

        @Override
        public String name() {
            return step.name();
        }

        @Override
        public boolean isComplete() throws IOException {
            return step.isComplete();
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            step.execute(listener);
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            return step.undo(listener);
        }
    }

    @Test
    void shouldAbortWhenFirstPreconditionFails() throws IOException {
        LockedOperation open = begin(new OverridableStep("a") {
            @Override
            public void requireReady() {
                throw new CtlException(ExitCode.LOCKED, "in use");
            }
        });

        assertThatThrownBy(() -> execute(open, () -> false)).hasMessage("in use");

        assertThat(open.operation().ended().orElseThrow().as()).isEqualTo(OperationOutcome.ABORTED);
        assertThat(target.actions()).isEmpty();
    }

    /** Part of the step's effect predates the operation, and only this rollback can undo it. */
    @Test
    void shouldRollBackStepWithPriorEffectEvenIfItNeverRan() throws IOException {
        List<String> undone = new ArrayList<>();
        LockedOperation open = begin(new OverridableStep("a") {
            @Override
            public boolean hasPriorEffect() {
                return true;
            }

            @Override
            public boolean isComplete() throws IOException {
                throw new IOException("no answer");
            }

            @Override
            public UndoResult undo(ProgressListener listener) {
                undone.add(name());
                return UndoResult.UNDONE;
            }
        });
        assertThatThrownBy(() -> execute(open, () -> false)).hasMessage("no answer");
        assertThat(open.operation().ended()).isEmpty();

        rollBack(open);

        assertThat(undone).containsExactly("a");
    }

    @Test
    void shouldRollBackTheOtherNodesWhileAHostIsUnreachableAndFinishOnceItIsBack() throws IOException {
        Set<String> down = new HashSet<>(Set.of("node1"));
        List<String> undone = new ArrayList<>();
        LockedOperation open = begin(
                nodeStep("stop", null, down, undone),
                nodeStep("configure", "node1", Set.of(), undone),
                nodeStep("move 2", "node2", down, undone),
                nodeStep("move 1", "node1", down, undone),
                target.step("last", List.of("last")));
        execute(open, () -> target.actions().size() == 4);

        assertThatThrownBy(() -> rollBack(open)).hasMessage("node1 is down");

        assertThat(undone).containsExactly("move 2", "stop without [node1]");
        assertThat(open.operation().ended()).isEmpty();

        down.clear();
        undone.clear();
        rollBack(open);

        assertThat(undone).containsExactly("move 1", "configure", "stop");
        assertThat(open.operation().ended().orElseThrow().as()).isEqualTo(OperationOutcome.ABORTED);
    }

    /** @param node null for a step that concerns all nodes */
    private Step nodeStep(String name, String node, Set<String> down, List<String> undone) {
        return new OverridableStep(name) {
            @Override
            public Optional<String> soleNode() {
                return Optional.ofNullable(node);
            }

            @Override
            public UndoResult undo(ProgressListener listener) {
                if (soleNode().filter(down::contains).isPresent()) {
                    throw new CtlException(ExitCode.UNREACHABLE, node + " is down");
                }
                undone.add(name);
                return UndoResult.UNDONE;
            }

            @Override
            public boolean undoWithout(Set<String> unreachable) {
                return undone.add(name + " without " + unreachable);
            }
        }.describedAs(name);
    }

    @Test
    void shouldTreatFailedActionAsDoneWhenPostconditionHolds() throws IOException {
        LockedOperation open = begin(new OverridableStep("a") {
            @Override
            public void execute(ProgressListener listener) throws IOException {
                super.execute(listener);
                throw new IOException("connection lost");
            }
        });

        assertThat(execute(open, () -> false)).isEqualTo(ExecutionOutcome.ENDED);
    }

    @Test
    void shouldFailStepWhosePostconditionDoesNotHold() throws IOException {
        LockedOperation open = begin(new OverridableStep("a") {
            @Override
            public void execute(ProgressListener listener) {}
        });

        assertThatThrownBy(() -> execute(open, () -> false)).hasMessageContaining("did not have the expected effect");

        assertThat(open.operation().ended()).isEmpty();
        assertThat(open.operation().steps().get(0).progress()).isEqualTo(StepPhase.FAILED);
    }

    @Test
    void shouldNeitherRepeatNorSkipStepThatCannotBeVerified() throws IOException {
        Step unverifiable = new OverridableStep("b") {
            @Override
            public boolean isComplete() throws IOException {
                throw new IOException("no answer");
            }
        };
        LockedOperation open = begin(target.step("a", List.of("a")), unverifiable, target.step("c", List.of("c")));

        OperationExecutor run = run(lastProcedure, open, () -> false);
        assertThatThrownBy(run::execute).hasMessage("no answer");

        assertThat(target.actions()).containsExactly("a");
        assertThat(open.operation().ended()).isEmpty();
        assertThat(run.failedStep()).hasValue(2);
    }

    @Test
    void shouldStopBetweenStepsAndResume() throws IOException {
        LockedOperation open = begin(target.step("a", List.of("a")), target.step("b", List.of("b")));
        AtomicInteger stopChecks = new AtomicInteger();

        assertThat(execute(open, () -> stopChecks.incrementAndGet() > 1)).isEqualTo(ExecutionOutcome.STOPPED);
        assertThat(target.marks()).containsExactly("a");

        assertThat(execute(open, () -> false)).isEqualTo(ExecutionOutcome.ENDED);
        assertThat(target.actions()).containsExactly("a", "b");
    }

    @Test
    void shouldRepeatStepWhoseEffectWasLost() throws IOException {
        LockedOperation open = begin(target.step("a", List.of("a")), target.step("b", List.of("b")));
        AtomicInteger stopChecks = new AtomicInteger();
        execute(open, () -> stopChecks.incrementAndGet() > 1);
        target.remove("a");

        execute(open, () -> false);

        assertThat(target.actions()).containsExactly("a", "a", "b");
    }

    @Test
    void shouldRefuseResumeAfterAbortHasStarted() throws IOException {
        Step stuck = new OverridableStep("a") {
            @Override
            public UndoResult undo(ProgressListener listener) throws IOException {
                throw new IOException("not now");
            }
        };
        LockedOperation open = begin(stuck, target.step("b", List.of("b")), target.step("c", List.of("c")));
        AtomicInteger stopChecks = new AtomicInteger();
        execute(open, () -> stopChecks.incrementAndGet() > 2);

        assertThatThrownBy(() -> rollBack(open)).hasMessage("not now");

        assertThat(target.marks()).containsExactly("a");
        assertThat(open.operation().ended()).isEmpty();
        assertThatThrownBy(() -> execute(open, () -> false))
                .isInstanceOfSatisfying(
                        CtlException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.REFUSED));
    }

    @Test
    void shouldRollBackOtherStepsAndReportIrreversibleOnes() throws IOException {
        Step irreversible = new OverridableStep("b") {
            @Override
            public UndoResult undo(ProgressListener listener) {
                return UndoResult.impossible("a removed node stays removed");
            }
        };
        LockedOperation open = begin(target.step("a", List.of("a")), irreversible, target.step("c", List.of("c")));
        AtomicInteger stopChecks = new AtomicInteger();
        execute(open, () -> stopChecks.incrementAndGet() > 2);

        rollBack(open);

        assertThat(target.marks()).containsExactly("b");
        assertThat(open.operation().notUndone()).extracting(StepState::name).containsExactly("b");
        assertThat(open.operation().ended().orElseThrow().as()).isEqualTo(OperationOutcome.ABORTED);
    }

    @Test
    void shouldNotRollBackPreexistingState() throws IOException {
        target.add("a");
        LockedOperation open = begin(target.step("a", List.of("a")), target.step("b", List.of("b")));
        AtomicInteger stopChecks = new AtomicInteger();
        execute(open, () -> stopChecks.incrementAndGet() > 1);

        rollBack(open);

        assertThat(target.marks()).containsExactly("a");
    }

    @Test
    void shouldRejectStepsThatDifferFromJournal() throws IOException {
        LockedOperation open = begin(target.step("a", List.of("a")));

        assertThatThrownBy(() -> run(procedure(target.step("b", List.of("b"))), open, () -> false))
                .isInstanceOfSatisfying(
                        CtlException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.REFUSED));
    }

    @Test
    void shouldStopWhenJournalCannotBeWritten() throws IOException {
        LockedOperation open = begin(target.step("a", List.of("a")), target.step("b", List.of("b")));
        disk.failFsyncAfter(1); // The second fsync from now fails.

        assertThatThrownBy(() -> execute(open, () -> false)).isInstanceOf(JournalWriteException.class);
        assertThatThrownBy(() -> execute(open, () -> false)).isInstanceOf(IllegalStateException.class);

        assertThat(target.marks()).containsExactly("a");
    }

    private Procedure lastProcedure;

    private LockedOperation begin(Step... steps) throws IOException {
        lastProcedure = procedure(steps);
        JournalRecord.Begun begun = new JournalRecord.Begun(
                1,
                "9f2c",
                "test",
                "Test",
                "world",
                "prod",
                null,
                EVA,
                "test",
                1,
                null,
                lastProcedure.stepNames(),
                List.of(),
                null);
        return new LockedOperation(JOURNAL, JournalFile.create(disk, JOURNAL, path -> {}, List.of(begun)), () -> {});
    }

    private static Procedure procedure(Step... steps) {
        return new Procedure(
                "test", "Test", "world", Optional.empty(), Json.mapper().createObjectNode(), List.of(steps), List.of());
    }

    /** @param stop is polled before each step, and returns true to simulate Ctrl-C */
    private ExecutionOutcome execute(LockedOperation open, BooleanSupplier stop) throws IOException {
        return run(lastProcedure, open, stop).execute();
    }

    private void rollBack(LockedOperation open) throws IOException {
        run(lastProcedure, open, () -> false).rollBack(EVA);
    }

    private static OperationExecutor run(Procedure procedure, LockedOperation open, BooleanSupplier stop) {
        return new OperationExecutor(
                procedure, open, OperationListener.NONE, stop, StepGuard.ALWAYS, Clock.systemUTC());
    }
}
