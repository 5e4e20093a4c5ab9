package io.raftkv.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.disk.SimulatedDisk.Survival;
import io.raftkv.wal.Wal.WalClosedException;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restarts a sole voter many times, while power cuts and kills interrupt random disk operations. The node must keep its
 * cluster ID and instance ID, never reuse a boot counter, and never lose an epoch, a fence or a log entry that it has
 * reported as stored.
 */
@Tag("seeded")
class IdentityPowerCutTest {
    private static final int RUNS = 60;
    private static final int TORTURE_RUNS = 2_000;
    private static final int RESTARTS = 10;

    /** Holds only the directory lock, which needs a real file. All data is on the simulated disk. */
    @TempDir
    private Path locks;

    @Test
    void shouldPersistIdentityEpochAndFencing() {
        Campaign.of("power cuts of a starting node", RUNS, TORTURE_RUNS)
                .forEachSeed(seed -> new Trial(seed, locks.resolve("data")).run());
    }

    private static final class Trial {
        private final Random random;
        private final SimulatedDisk disk;
        private final StartingNode node;
        private Optional<StoredIdentity> reported = Optional.empty();
        private Optional<FenceRecord> fence = Optional.empty();
        private long durableIndex;

        Trial(long seed, Path data) throws IOException {
            random = new Random(seed);
            disk = new SimulatedDisk(random.nextLong());
            node = new StartingNode(data, "node1", "raft.enabled=false", "wal.segment_size=256KiB").on(disk);
        }

        void run() throws Exception {
            for (int restart = 0; restart < RESTARTS; restart++) {
                disk.cutPowerAt(disk.operations() + 1 + random.nextInt(random.nextBoolean() ? 30 : 80));
                if (random.nextInt(4) == 0) {
                    // A sole voter whose address has changed starts a new epoch.
                    node.with("raft.advertise_addr", "node1:" + (7000 + random.nextInt(3)));
                }
                runUntilPowerCut();
                if (random.nextInt(3) == 0) {
                    disk.kill();
                } else {
                    disk.crash(Survival.values()[random.nextInt(3)]);
                }
            }
            try (PreparedNode last = node.start()) {
                assertPersisted(last);
            }
        }

        private void runUntilPowerCut() throws Exception {
            try (PreparedNode prepared = node.start()) {
                assertPersisted(prepared);
                while (true) {
                    storeFenceOrEntry(prepared);
                }
            } catch (SimulatedDisk.PowerCut e) {
                // Expected: the power cut interrupted the startup or the storing of a fence.
            } catch (WalClosedException e) {
                assertThat(e).hasRootCauseInstanceOf(SimulatedDisk.PowerCut.class);
            }
        }

        private void assertPersisted(PreparedNode prepared) {
            StoredIdentity now = prepared.identity();
            reported.ifPresent(before -> {
                assertThat(now.clusterId()).isEqualTo(before.clusterId());
                assertThat(now.instanceId()).isEqualTo(before.instanceId());
                assertThat(now.bootCounter()).isGreaterThan(before.bootCounter());
                assertThat(now.epoch()).isGreaterThanOrEqualTo(before.epoch());
                assertThat(now.foundings()).as("bootstrapped epochs").containsAll(before.foundings());
            });
            fence.ifPresent(kept -> assertThat(now.fence()).isEqualTo(kept));
            long lastIndex = prepared.wal().wal().lastIndex();
            assertThat(lastIndex).isGreaterThanOrEqualTo(durableIndex);
            // The node acts on everything that it has read, so all of it must survive, even if its write was
            // interrupted.
            durableIndex = lastIndex;
            reported = Optional.of(now);
            fence = Optional.ofNullable(now.fence());
        }

        private void storeFenceOrEntry(PreparedNode prepared) throws IOException {
            if (fence.isEmpty() && random.nextInt(40) == 0) {
                FenceReason kind = FenceReason.values()[random.nextInt(FenceReason.values().length)];
                prepared.identityFile()
                        .saveEvidence(List.of(new FenceEvidence(
                                kind,
                                "node2",
                                "http://node2",
                                prepared.identity().epoch() + 1,
                                0,
                                true)));
                fence = Optional.of(new FenceRecord(kind, prepared.identity().epoch() + 1, "node2"));
                return;
            }
            long next = durableIndex + 1;
            prepared.wal()
                    .wal()
                    .append(List.of(new WalEntry(
                            Math.max(1, prepared.wal().wal().lastTerm()),
                            next,
                            WalEntryType.DATA,
                            next,
                            new byte[20])));
            durableIndex = next;
        }
    }
}
