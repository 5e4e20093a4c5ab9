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
 * Random procedures, whose process is killed, or whose machine loses its power, before, inside and after each step and
 * each write of the journal, over and over: resumed, they end as an uninterrupted run; aborted, as if they had never
 * begun.
 */
@Tag("seeded")
final class InterruptedOperationTest {
    private static final Path OPS = Path.of("/ops");
    private static final Path JOURNAL = OPS.resolve("9f2c.journal");
    private static final int INTERRUPTIONS_MAX = 12;
    private static final int DIE_AT_MAX = 14;

    @Test
    void shouldMatchUninterruptedRunAfterResume() {
        Campaign.of("operations interrupted and resumed", 2_000, 200_000).forEachSeed(seed -> {
            Life life = new Life(seed);
            life.interruptSometimes(false);
            life.world.letLive();
            life.carryOut();
            assertThat(life.world.marks()).isEqualTo(life.expected());
            assertThat(life.operation().ended()).map(JournalRecord.Ended::as).contains(OperationOutcome.DONE);
            assertThat(life.world.actions())
                    .as("every step acted unless its effect was there")
                    .containsAll(life.namesWithoutEffectBefore());
        });
    }

    @Test
    void shouldRestoreInitialStateAfterAbort() {
        Campaign.of("operations interrupted and aborted", 2_000, 200_000).forEachSeed(seed -> {
            Life life = new Life(seed);
            List<String> before = life.world.marks();
            life.interruptSometimes(false);
            if (life.isDone()) {
                return; // was over before anything cut it short
            }
            life.interruptSometimes(true);
            life.world.letLive();
            life.takeBack();
            assertThat(life.world.marks()).isEqualTo(before);
            assertThat(life.operation().ended()).map(JournalRecord.Ended::as).contains(OperationOutcome.ABORTED);
        });
    }

    /** One operation over many processes. */
    private static final class Life {
        final Random random;
        final FakeOperationTarget world;
        final SimulatedDisk disk;
        final Procedure procedure;
        final List<String> before;
        private final List<List<String>> marksOfSteps = new ArrayList<>();

        Life(long seed) throws IOException {
            random = new Random(seed);
            world = new FakeOperationTarget(random.nextLong(), random.nextInt(4));
            before = world.marks();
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
                    marks = List.of("old" + random.nextInt(20)); // may be there before anything is done
                }
                marksOfSteps.add(marks);
                steps.add(world.step("step " + i, marks));
            }
            procedure = new Procedure(
                    "test", "Test", "the world", Optional.empty(), Json.mapper().createObjectNode(), steps, List.of());
        }

        /** Processes that die, or come to the end. */
        void interruptSometimes(boolean back) throws IOException {
            for (int i = random.nextInt(INTERRUPTIONS_MAX); i >= 0; i--) {
                world.letLive();
                boolean power = random.nextBoolean();
                if (power) {
                    disk.cutPowerAt(disk.operations() + 1 + random.nextInt(DIE_AT_MAX));
                } else {
                    world.killAtTouch(1 + random.nextInt(DIE_AT_MAX));
                }
                try {
                    if (back) {
                        takeBack();
                    } else {
                        carryOut();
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

        void carryOut() throws IOException {
            try (LockedOperation open = open()) {
                if (open.operation().ended().isEmpty()) {
                    run(open).execute();
                }
            }
        }

        void takeBack() throws IOException {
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
                disk.delete(JOURNAL); // never began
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

        List<String> expected() {
            FakeOperationTarget other = new FakeOperationTarget(0, 0);
            before.forEach(other::add);
            marksOfSteps.stream()
                    .filter(marks -> !before.contains(marks.get(marks.size() - 1)))
                    .forEach(marks -> marks.forEach(other::add));
            return other.marks();
        }

        List<String> namesWithoutEffectBefore() {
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
