package io.raftkv.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.disk.DiskFile;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.disk.SimulatedDisk.Survival;
import io.raftkv.util.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Publishes and prunes snapshots while power cuts and kills interrupt random disk operations.
 *
 * <p>After each restart, every snapshot must be complete or absent, and no snapshot may be mistaken for one that an
 * operator copied in. The newest snapshot that was published or found at startup must never be lost, because the WAL
 * may already have been compacted up to it. Random files replace RocksDB's files.
 */
@Tag("seeded")
class SnapshotPowerCutTest {
    private static final int RUNS = 60;
    private static final int TORTURE_RUNS = 2_000;
    private static final int CRASHES_PER_RUN = 10;
    private static final Path DATA = Path.of("/data");

    @Test
    void shouldKeepEverySnapshotCompleteOrAbsent() {
        Campaign.of("power cuts of snapshots", RUNS, TORTURE_RUNS)
                .forEachSeed(seed -> new CrashSimulation(new Random(seed)).run());
    }

    private static final class CrashSimulation {
        private final Random random;
        private final SimulatedDisk disk;
        private SnapshotStore store;
        private long newestIndex;
        private long fileCount;

        CrashSimulation(Random random) {
            this.random = random;
            this.disk = new SimulatedDisk(random.nextLong());
        }

        void run() throws IOException {
            for (int crashes = 0; crashes < CRASHES_PER_RUN; crashes++) {
                disk.cutPowerAt(disk.operations() + 1 + random.nextInt(random.nextBoolean() ? 20 : 120));
                try {
                    runUntilPowerCut();
                } catch (SimulatedDisk.PowerCut e) {
                    // Expected: the power cut can interrupt any call.
                }
                if (random.nextInt(3) == 0) {
                    disk.kill();
                } else {
                    disk.crash(Survival.values()[random.nextInt(3)]);
                }
            }
            recoverAndVerify();
        }

        private void runUntilPowerCut() throws IOException {
            disk.createDirectories(DATA);
            recoverAndVerify();
            while (true) {
                if (random.nextInt(3) == 0) {
                    store.prune(1 + random.nextInt(3));
                } else {
                    newestIndex = publish(newestIndex + 1 + random.nextInt(5));
                }
            }
        }

        /** Simulates the publisher: each file is either hard-linked from the last snapshot, or written and fsynced. */
        private long publish(long index) throws IOException {
            Path staging = store.newStaging();
            disk.createDirectories(staging);
            List<SnapshotFileEntry> files = new ArrayList<>();
            Optional<PublishedSnapshot> last = store.newest();
            files.add(writeRandomFile(staging));
            for (int number = 0; number < random.nextInt(3); number++) {
                if (last.isPresent() && random.nextBoolean()) {
                    SnapshotFileEntry shared = last.get().manifest().files().get(0);
                    if (files.stream().noneMatch(file -> file.name().equals(shared.name()))) {
                        disk.link(last.get().directory().resolve(shared.name()), staging.resolve(shared.name()));
                        files.add(shared);
                    }
                } else {
                    files.add(writeRandomFile(staging));
                }
            }
            store.publish(staging, manifest(index, files));
            return index;
        }

        private SnapshotFileEntry writeRandomFile(Path staging) throws IOException {
            byte[] content = new byte[1 + random.nextInt(2_000)];
            random.nextBytes(content);
            Path file = staging.resolve("00" + ++fileCount + ".sst");
            try (DiskFile opened = disk.create(file)) {
                opened.write(ByteBuffer.wrap(content), 0);
                opened.sync();
            }
            return new SnapshotFileEntry(file.getFileName().toString(), content.length, Sha256.of(content));
        }

        private static SnapshotManifest manifest(long index, List<SnapshotFileEntry> files) {
            return new SnapshotManifest(
                    SnapshotManifest.FORMAT_VERSION_FIRST,
                    SnapshotFixture.CLUSTER,
                    1,
                    index,
                    1,
                    index,
                    0,
                    0,
                    0,
                    "00".repeat(16),
                    SnapshotFixture.MEMBERS,
                    files,
                    index,
                    "test");
        }

        private void recoverAndVerify() throws IOException {
            store = new SnapshotStore(disk, DATA);
            store.removeLeftovers();
            List<SnapshotCandidate> found = store.candidates();
            for (SnapshotCandidate snapshot : found) {
                assertThat(snapshot.problem()).as("%s", snapshot.directory()).isEmpty();
                assertThat(SnapshotVerificationLevel.FULL.problems(disk, snapshot.directory()))
                        .isEmpty();
                assertThat(snapshot.broughtIn())
                        .as("%s is mistaken for a snapshot that an operator copied in", snapshot.directory())
                        .isFalse();
            }
            SnapshotSelection choice = store.choose();
            long chosen =
                    choice.chosen().map(snapshot -> snapshot.manifest().index()).orElse(0L);
            assertThat(chosen).isGreaterThanOrEqualTo(newestIndex);
            newestIndex = chosen;
            if (!found.isEmpty()) {
                store.markAllPublished();
            }
        }
    }
}
