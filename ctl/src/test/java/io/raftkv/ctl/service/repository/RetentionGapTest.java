package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftkv.backup.RestoreTarget;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CatalogEntryFixtures;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prunes random schedules of full and incremental backups, and selects restore points from what remains. */
@Tag("seeded")
final class RetentionGapTest {
    private static final int CHAINS = 6;

    @Test
    void shouldRestoreEveryIndexBetweenRetainedBackupAndRetainedFullBackupThatFollowedIt() {
        Campaign.of("retention gaps", 200, 20_000).forEachSeed(seed -> {
            Random random = new Random(seed);
            Schedule schedule = new Schedule(random);
            List<CatalogEntry> kept = prune(schedule.catalog, random);
            BackupChainResolver restorable = BackupChainResolver.of(kept);

            for (ChainSwitch change : schedule.switches) {
                if (kept.contains(change.previous()) && kept.contains(change.full())) {
                    change.indexes()
                            .forEach(index -> assertThatCode(
                                            () -> restorable.choose(new RestoreTarget.AtIndex(index), "the repository"))
                                    .doesNotThrowAnyException());
                }
            }
        });
    }

    private static List<CatalogEntry> prune(List<CatalogEntry> catalog, Random random) {
        BackupRetentionPolicy policy = new BackupRetentionPolicy(
                1 + random.nextInt(3), random.nextInt(12), random.nextInt(6), random.nextInt(3), random.nextInt(3));
        List<BackupHistory> histories = BranchTree.of(catalog, List.of()).histories();
        return RetentionEvaluator.evaluate(catalog, catalog, histories, policy, Map.of()).stream()
                .filter(RetentionDecision::kept)
                .map(RetentionDecision::entry)
                .toList();
    }

    /** A full backup and the last backup that was taken before it. */
    private record ChainSwitch(CatalogEntry previous, CatalogEntry full) {
        LongStream indexes() {
            return LongStream.rangeClosed(previous.last().index(), full.last().index());
        }
    }

    /** Backs up one log without gaps: after each full backup, a last incremental backup extends the previous chain. */
    private static final class Schedule {
        final List<CatalogEntry> catalog = new ArrayList<>();
        final List<ChainSwitch> switches = new ArrayList<>();
        private final Random random;
        private Instant now = Instant.parse("2026-01-01T00:00:00Z");
        private long index = 1;

        Schedule(Random random) {
            this.random = random;
            CatalogEntry newest = full();
            for (int chain = 1; chain < CHAINS; chain++) {
                advance();
                CatalogEntry full = full();
                switches.add(new ChainSwitch(newest, full));
                incremental(newest);
                newest = full;
                for (int remaining = random.nextInt(5); remaining > 0; remaining--) {
                    advance();
                    newest = incremental(newest);
                }
            }
        }

        private void advance() {
            now = now.plus(Duration.ofMinutes((long) Math.pow(10, random.nextDouble() * 3.5)));
            index += 1 + random.nextInt(10);
        }

        private CatalogEntry full() {
            long snapshotIndex = index;
            index += random.nextInt(3);
            return add(snapshotIndex, null);
        }

        private CatalogEntry incremental(CatalogEntry parent) {
            return add(parent.last().index(), parent.id());
        }

        private CatalogEntry add(long after, String parent) {
            now = now.plusSeconds(1);
            CatalogEntry entry = CatalogEntryFixtures.spanning(after, index, now, parent);
            catalog.add(entry);
            return entry;
        }
    }
}
