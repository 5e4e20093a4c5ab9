package io.raftkv.ctl.base.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.journal.JournalRecord.Begun;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.disk.SimulatedDisk.Survival;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random multi-step operations, and repeatedly kills the process or cuts the power around each step and journal
 * write. A resumed operation must end like an uninterrupted one, and an aborted one must restore the initial state.
 */
@Tag("seeded")
final class InterruptedOperationTest {
    private static final Path OPS = Path.of("/ops");
    private static final Path JOURNAL = OPS.resolve("9f2c.journal");
    private static final int INTERRUPTIONS_MAX = 12;
    private static final int CHANGES_BEFORE_INTERRUPTION_MAX = 14;

    @Test
    void shouldMatchUninterruptedRunAfterResume() {
        Campaign.of("operations interrupted and resumed", 2_000, 200_000).forEachSeed(seed -> {
            Scenario scenario = new Scenario(seed);
            scenario.runWithInterruptions(Direction.FORWARD);
            scenario.target.cancelKill();
            scenario.execute();
            assertThat(scenario.target.marks()).isEqualTo(scenario.expectedMarks());
            assertThat(scenario.operation().ended())
                    .map(JournalRecord.Ended::as)
                    .contains(OperationOutcome.DONE);
            assertThat(scenario.target.actions())
                    .as("every step ran unless its effect already existed")
                    .containsAll(scenario.stepsThatMustRun());
        });
    }

    @Test
    void shouldRestoreInitialStateAfterAbort() {
        Campaign.of("operations interrupted and aborted", 2_000, 200_000).forEachSeed(seed -> {
            Scenario scenario = new Scenario(seed);
            List<String> before = scenario.target.marks();
            scenario.runWithInterruptions(Direction.FORWARD);
            if (scenario.isDone()) {
                return; // The operation finished before any interruption.
            }
            scenario.runWithInterruptions(Direction.ROLLBACK);
            scenario.target.cancelKill();
            scenario.rollBack();
            assertThat(scenario.target.marks()).isEqualTo(before);
            assertThat(scenario.operation().ended())
                    .map(JournalRecord.Ended::as)
                    .contains(OperationOutcome.ABORTED);
        });
    }

    private enum Direction {
        FORWARD,
        ROLLBACK
    }

    /** One operation, which a series of processes continues from its journal. */
    private static final class Scenario {
        final Random random;
        final FakeOperationTarget target;
        final SimulatedDisk disk;
        final Procedure procedure;
        final List<String> before;
        private final List<List<String>> marksOfSteps = new ArrayList<>();

        Scenario(long seed) throws IOException {
            random = new Random(seed);
            target = new FakeOperationTarget(random.nextLong(), random.nextInt(4));
            before = target.marks();
            disk = new SimulatedDisk(random.nextLong());
            disk.createDirectories(OPS);
            List<Step> steps = new ArrayList<>();
            int count = 1 + random.nextInt(7);
            for (int i = 1; i <= count; i++) {
                List<String> marks = new ArrayList<>();
                for (int part = random.nextInt(3); part >= 0; part--) {
                    marks.add("step" + i + "-" + part);
                }
                if (random.nextInt(6) == 0) {
                    marks = List.of("old" + random.nextInt(20)); // This mark may exist before the operation begins.
                }
                marksOfSteps.add(marks);
                steps.add(target.step("step " + i, marks));
            }
            procedure = new Procedure(
                    "test", "Test", "the world", Optional.empty(), Json.mapper().createObjectNode(), steps, List.of());
        }

        /** Runs several processes in turn, each of which is interrupted unless it finishes first. */
        void runWithInterruptions(Direction direction) throws IOException {
            for (int i = random.nextInt(INTERRUPTIONS_MAX); i >= 0; i--) {
                target.cancelKill();
                boolean power = random.nextBoolean();
                if (power) {
                    disk.cutPowerAt(disk.operations() + 1 + random.nextInt(CHANGES_BEFORE_INTERRUPTION_MAX));
                } else {
                    target.killAtChange(1 + random.nextInt(CHANGES_BEFORE_INTERRUPTION_MAX));
                }
                try {
                    if (direction == Direction.ROLLBACK) {
                        rollBack();
                    } else {
                        execute();
                    }
                } catch (FakeOperationTarget.Killed | IOException e) {
                    assertThat(e).isNotInstanceOf(JournalCorruptException.class);
                }
                if (power || random.nextInt(4) == 0) {
                    disk.crash(Survival.values()[random.nextInt(Survival.values().length)]);
                } else {
                    disk.kill();
                }
            }
        }

        void execute() throws IOException {
            try (LockedOperation open = open()) {
                if (open.operation().ended().isEmpty()) {
                    run(open).execute();
                }
            }
        }

        void rollBack() throws IOException {
            try (LockedOperation open = open()) {
                if (open.operation().ended().isEmpty()) {
                    run(open).rollBack(operator());
                }
            }
        }

        private OperationExecutor run(LockedOperation open) {
            return new OperationExecutor(
                    procedure, open, OperationListener.NONE, () -> false, StepGuard.ALWAYS, Clock.systemUTC());
        }

        private LockedOperation open() throws IOException {
            JournalFile journal;
            if (!disk.exists(JOURNAL)) {
                journal = JournalFile.create(disk, JOURNAL, path -> {}, List.of(begun()));
            } else if (JournalFile.read(disk, JOURNAL).isEmpty()) {
                disk.delete(JOURNAL); // The first record was lost.
                journal = JournalFile.create(disk, JOURNAL, path -> {}, List.of(begun()));
            } else {
                journal = JournalFile.open(disk, JOURNAL);
            }
            return new LockedOperation(JOURNAL, journal, () -> {});
        }

        private Begun begun() {
            return new Begun(
                    1,
                    "9f2c",
                    "test",
                    "Test",
                    "the world",
                    "prod",
                    null,
                    operator(),
                    "test",
                    1,
                    null,
                    procedure.stepNames(),
                    procedure.stepDescriptions(),
                    null);
        }

        private static OperatorIdentity operator() {
            return new OperatorIdentity("eva", null, "here", null);
        }

        Operation operation() throws IOException {
            return JournalFile.read(disk, JOURNAL).orElseThrow();
        }

        boolean isDone() throws IOException {
            return disk.exists(JOURNAL)
                    && JournalFile.read(disk, JOURNAL).flatMap(Operation::ended).isPresent();
        }

        List<String> expectedMarks() {
            FakeOperationTarget other = new FakeOperationTarget(0, 0);
            before.forEach(other::add);
            marksOfSteps.stream()
                    .filter(marks -> !before.contains(marks.get(marks.size() - 1)))
                    .forEach(marks -> marks.forEach(other::add));
            return other.marks();
        }

        List<String> stepsThatMustRun() {
            List<String> names = new ArrayList<>();
            for (int i = 0; i < marksOfSteps.size(); i++) {
                List<String> marks = marksOfSteps.get(i);
                boolean shared = marks.get(0).startsWith("old");
                if (!shared) {
                    names.add("step " + (i + 1));
                }
            }
            return names;
        }
    }
}
