package io.raftkv.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.raftkv.campaign.Campaign;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.disk.SimulatedDisk.Survival;
import io.raftkv.wal.Wal.WalClosedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that no power failure, kill or disk error loses an acknowledged entry or prevents the WAL from opening. */
@Tag("seeded")
class WalCrashTest {
    private static final int RUNS = 200;
    private static final int TORTURE_RUNS = 2_000;
    private static final int CRASHES_PER_RUN = 12;
    private static final Path DIRECTORY = Path.of("/data");

    @Test
    void shouldKeepEverythingAcknowledgedWhenThePowerFails() {
        Campaign.of("power cuts of the log", RUNS, TORTURE_RUNS).forEachSeed(seed -> new Simulation(seed).run());
    }

    /**
     * After a failed fsync, the kernel marks the unwritten pages as clean but still serves them, even to a restarted
     * process. Recovery treats the entries that it reads as durable, so it must write them again.
     */
    @Test
    void shouldMakeRecoveredEntriesDurableAfterFailedFsync() throws IOException {
        SimulatedDisk disk = new SimulatedDisk(1);
        WalFixture fixture = new WalFixture(disk, DIRECTORY);
        Wal wal = fixture.open().wal();
        wal.append(WalFixture.entries(1, 1, 2, 700));
        disk.failFsyncAfter(0);
        assertThatThrownBy(() -> wal.append(WalFixture.entries(1, 3, 5, 700))).isInstanceOf(WalClosedException.class);
        disk.kill();

        long found;
        try (Wal again = fixture.open().wal()) {
            found = again.lastIndex();
            again.append(List.of(WalFixture.entry(1, found + 1, 700)));
        }
        disk.crash(Survival.NOTHING);
        try (Wal reopened = fixture.open().wal()) {
            assertThat(reopened.lastIndex()).isEqualTo(found + 1);
            assertThat(reopened.read(found).payload()).hasSize(700);
        }
    }

    @Test
    void shouldClosePermanentlyWhenFsyncFails() throws IOException {
        for (int successes = 0; successes < 8; successes++) {
            SimulatedDisk disk = new SimulatedDisk(successes);
            List<String> failures = new ArrayList<>();
            WalListener listener = new WalListener() {
                @Override
                public void failed(String operation, Exception cause) {
                    failures.add(operation);
                }
            };
            // The executor never preallocates a segment, so only the log's own fsyncs can fail.
            Wal wal = WalRecovery.open(disk, DIRECTORY, WalFixture.options(), listener, task -> {})
                    .wal();
            wal.append(WalFixture.entries(1, 1, 1, 1500));
            disk.failFsyncAfter(successes);
            long acknowledged = 1;
            try {
                for (long index = 2; index <= 20; index++) {
                    wal.append(WalFixture.entries(1, index, index, 1500));
                    acknowledged = index;
                }
                fail("no fsync failed");
            } catch (WalClosedException e) {
                assertThat(e).hasRootCauseInstanceOf(SimulatedDisk.FsyncFailed.class);
            }
            long next = acknowledged + 1;
            assertThat(failures).containsExactly("append");
            assertThat(wal.lastIndex()).isEqualTo(acknowledged);
            assertThatThrownBy(() -> wal.append(WalFixture.entries(1, next, next, 10)))
                    .isInstanceOf(WalClosedException.class);
            assertThatThrownBy(() -> wal.read(1))
                    .isInstanceOf(WalClosedException.class)
                    .cause()
                    .isNotInstanceOf(WalClosedException.class);
            assertThatThrownBy(() -> wal.truncatePrefix(1)).isInstanceOf(WalClosedException.class);
            assertThatThrownBy(() -> wal.truncateSuffix(1)).isInstanceOf(WalClosedException.class);
            assertThatThrownBy(() -> wal.reset(5)).isInstanceOf(WalClosedException.class);
            disk.crash(Survival.NOTHING);
            try (Wal reopened = new WalFixture(disk, DIRECTORY).open().wal()) {
                assertThat(reopened.lastIndex()).isEqualTo(acknowledged);
            }
        }
    }

    @Test
    void shouldClosePermanentlyOnFullDiskAndKeepAcknowledgedEntries() throws IOException {
        for (long free = 0; free < 6000; free += 500) {
            SimulatedDisk disk = new SimulatedDisk(free);
            Wal wal = new WalFixture(disk, DIRECTORY).open().wal();
            wal.append(WalFixture.entries(1, 1, 1, 500));
            disk.setUsableBytes(free);
            long acknowledged = appendUntilFailure(wal);
            disk.crash(Survival.EVERYTHING);
            disk.setUsableBytes(Long.MAX_VALUE);
            try (Wal reopened = new WalFixture(disk, DIRECTORY).open().wal()) {
                assertThat(reopened.lastIndex()).isBetween(acknowledged, acknowledged + 1);
                reopened.append(List.of(WalFixture.entry(1, reopened.lastIndex() + 1, 500)));
            }
        }
    }

    private static long appendUntilFailure(Wal wal) {
        while (true) {
            try {
                wal.append(List.of(WalFixture.entry(1, wal.lastIndex() + 1, 500)));
            } catch (IOException e) {
                return wal.lastIndex();
            }
        }
    }

    /** Repeatedly opens one WAL, compares it with the model, and makes random calls until the power fails. */
    private static final class Simulation {
        private final Random random;
        private final SimulatedDisk disk;
        private final WalFixture fixture;
        private final LogModel model = new LogModel();

        Simulation(long seed) {
            random = new Random(seed);
            disk = new SimulatedDisk(random.nextLong());
            fixture = new WalFixture(disk, DIRECTORY);
        }

        void run() throws IOException {
            for (int crash = 0; crash < CRASHES_PER_RUN; crash++) {
                disk.cutPowerAt(disk.operations() + 1 + random.nextInt(random.nextBoolean() ? 12 : 120));
                try {
                    recoverAndCallUntilPowerCut();
                } catch (SimulatedDisk.PowerCut e) {
                    // The power failed during recovery, so the model is unchanged.
                } catch (WalClosedException e) {
                    assertThat(e).hasRootCauseInstanceOf(SimulatedDisk.PowerCut.class);
                }
                if (random.nextInt(4) == 0) {
                    disk.kill();
                } else {
                    disk.crash(Survival.values()[random.nextInt(3)]);
                }
            }
            try (Wal wal = fixture.open().wal()) {
                model.requireRecovered(wal);
            }
        }

        private void recoverAndCallUntilPowerCut() throws IOException {
            Wal wal = fixture.open().wal();
            model.requireRecovered(wal);
            while (true) {
                model.makeRandomCall(wal, random);
            }
        }
    }
}
