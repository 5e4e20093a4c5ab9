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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class OperationExecutorTest {
    private static final Path JOURNAL = Path.of("/ops/9f2c.journal");
    private static final OperatorIdentity EVA = new OperatorIdentity("eva", null, "here", null);

    private final FakeOperationTarget world = new FakeOperationTarget(1, 0);
    private final SimulatedDisk disk = new SimulatedDisk(1);

    @BeforeEach
    void makeDirectory() throws IOException {
        disk.createDirectories(JOURNAL.getParent());
    }

    /** A step with everything of the fake one, but what a test changes. */
    private class Changed implements Step {
        private final Step step;

        Changed(String name) {
            step = world.step(name, List.of(name));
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
        LockedOperation open = begin(new Changed("a") {
            @Override
            public void requireReady() {
                throw new CtlException(ExitCode.LOCKED, "in use");
            }
        });

        assertThatThrownBy(() -> carryOut(open, () -> false)).hasMessage("in use");

        assertThat(open.operation().ended().orElseThrow().as()).isEqualTo(OperationOutcome.ABORTED);
        assertThat(world.actions()).isEmpty();
    }

    /** Killed right after it began: what was done before that, nobody else would take back. */
    @Test
    void shouldAlwaysRollBackStepThatStartedEarly() throws IOException {
        List<String> undone = new ArrayList<>();
        LockedOperation open = begin(new Changed("a") {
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
        assertThatThrownBy(() -> carryOut(open, () -> false)).hasMessage("no answer");
        assertThat(open.operation().ended()).isEmpty();

        takeBack(open);

        assertThat(undone).containsExactly("a");
    }

    @Test
    void shouldTreatFailedActionAsDoneWhenPostconditionHolds() throws IOException {
        LockedOperation open = begin(new Changed("a") {
            @Override
            public void execute(ProgressListener listener) throws IOException {
                super.execute(listener);
                throw new IOException("connection lost");
            }
        });

        assertThat(carryOut(open, () -> false)).isEqualTo(ExecutionOutcome.ENDED);
    }

    @Test
    void shouldFailStepWhosePostconditionDoesNotHold() throws IOException {
        LockedOperation open = begin(new Changed("a") {
            @Override
            public void execute(ProgressListener listener) {}
        });

        assertThatThrownBy(() -> carryOut(open, () -> false)).hasMessageContaining("did not have the expected effect");

        assertThat(open.operation().ended()).isEmpty();
        assertThat(open.operation().steps().get(0).progress()).isEqualTo(StepPhase.FAILED);
    }

    @Test
    void shouldNeitherRepeatNorSkipStepThatCannotBeVerified() throws IOException {
        Step cannotTell = new Changed("b") {
            @Override
            public boolean isComplete() throws IOException {
                throw new IOException("no answer");
            }
        };
        LockedOperation open = begin(world.step("a", List.of("a")), cannotTell, world.step("c", List.of("c")));

        OperationExecutor run = run(last, open, () -> false);
        assertThatThrownBy(run::execute).hasMessage("no answer");

        assertThat(world.actions()).containsExactly("a");
        assertThat(open.operation().ended()).isEmpty();
        assertThat(run.failedStep()).hasValue(2);
    }

    @Test
    void shouldStopBetweenStepsAndResume() throws IOException {
        LockedOperation open = begin(world.step("a", List.of("a")), world.step("b", List.of("b")));
        AtomicInteger asked = new AtomicInteger();

        assertThat(carryOut(open, () -> asked.incrementAndGet() > 1)).isEqualTo(ExecutionOutcome.STOPPED);
        assertThat(world.marks()).containsExactly("a");

        assertThat(carryOut(open, () -> false)).isEqualTo(ExecutionOutcome.ENDED);
        assertThat(world.actions()).containsExactly("a", "b");
    }

    @Test
    void shouldRepeatStepWhoseEffectWasLost() throws IOException {
        LockedOperation open = begin(world.step("a", List.of("a")), world.step("b", List.of("b")));
        AtomicInteger asked = new AtomicInteger();
        carryOut(open, () -> asked.incrementAndGet() > 1);
        world.remove("a");

        carryOut(open, () -> false);

        assertThat(world.actions()).containsExactly("a", "a", "b");
    }

    @Test
    void shouldRefuseResumeAfterAbortHasStarted() throws IOException {
        Step stuck = new Changed("a") {
            @Override
            public UndoResult undo(ProgressListener listener) throws IOException {
                throw new IOException("not now");
            }
        };
        LockedOperation open = begin(stuck, world.step("b", List.of("b")), world.step("c", List.of("c")));
        AtomicInteger asked = new AtomicInteger();
        carryOut(open, () -> asked.incrementAndGet() > 2);

        assertThatThrownBy(() -> takeBack(open)).hasMessage("not now");

        assertThat(world.marks()).containsExactly("a");
        assertThat(open.operation().ended()).isEmpty();
        assertThatThrownBy(() -> carryOut(open, () -> false))
                .isInstanceOfSatisfying(
                        CtlException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.REFUSED));
    }

    @Test
    void shouldRollBackOtherStepsAndReportIrreversibleOnes() throws IOException {
        Step forGood = new Changed("b") {
            @Override
            public UndoResult undo(ProgressListener listener) {
                return UndoResult.impossible("a removed node stays removed");
            }
        };
        LockedOperation open = begin(world.step("a", List.of("a")), forGood, world.step("c", List.of("c")));
        AtomicInteger asked = new AtomicInteger();
        carryOut(open, () -> asked.incrementAndGet() > 2);

        takeBack(open);

        assertThat(world.marks()).containsExactly("b");
        assertThat(open.operation().notUndone()).extracting(StepState::name).containsExactly("b");
        assertThat(open.operation().ended().orElseThrow().as()).isEqualTo(OperationOutcome.ABORTED);
    }

    @Test
    void shouldNotRollBackPreexistingState() throws IOException {
        world.add("a");
        LockedOperation open = begin(world.step("a", List.of("a")), world.step("b", List.of("b")));
        AtomicInteger asked = new AtomicInteger();
        carryOut(open, () -> asked.incrementAndGet() > 1);

        takeBack(open);

        assertThat(world.marks()).containsExactly("a");
    }

    @Test
    void shouldRejectStepsThatDifferFromJournal() throws IOException {
        LockedOperation open = begin(world.step("a", List.of("a")));

        assertThatThrownBy(() -> run(procedure(world.step("b", List.of("b"))), open, () -> false))
                .isInstanceOfSatisfying(
                        CtlException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.REFUSED));
    }

    @Test
    void shouldStopWhenJournalCannotBeWritten() throws IOException {
        LockedOperation open = begin(world.step("a", List.of("a")), world.step("b", List.of("b")));
        disk.failForceAfter(1);

        assertThatThrownBy(() -> carryOut(open, () -> false)).isInstanceOf(JournalWriteException.class);
        assertThatThrownBy(() -> carryOut(open, () -> false)).isInstanceOf(IllegalStateException.class);

        assertThat(world.marks()).containsExactly("a");
    }

    private Procedure last;

    private LockedOperation begin(Step... steps) throws IOException {
        last = procedure(steps);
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
                last.stepNames(),
                List.of(),
                null);
        return new LockedOperation(JOURNAL, JournalFile.create(disk, JOURNAL, path -> {}, List.of(begun)), () -> {});
    }

    private static Procedure procedure(Step... steps) {
        return new Procedure(
                "test", "Test", "world", Optional.empty(), Json.mapper().createObjectNode(), List.of(steps), List.of());
    }

    private ExecutionOutcome carryOut(LockedOperation open, BooleanSupplier stop) throws IOException {
        return run(last, open, stop).execute();
    }

    private void takeBack(LockedOperation open) throws IOException {
        run(last, open, () -> false).rollBack(EVA);
    }

    private static OperationExecutor run(Procedure procedure, LockedOperation open, BooleanSupplier stop) {
        return new OperationExecutor(
                procedure, open, OperationListener.NONE, stop, StepGuard.ALWAYS, Clock.systemUTC());
    }
}
