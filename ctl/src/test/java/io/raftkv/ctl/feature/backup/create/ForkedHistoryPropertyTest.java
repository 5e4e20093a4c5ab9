package io.raftkv.ctl.feature.backup.create;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.BackupRetentionPolicy;
import io.raftkv.ctl.service.repository.BackupSelector;
import io.raftkv.ctl.service.repository.InMemoryCatalog;
import io.raftkv.ctl.service.repository.Successor;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CheaperBase;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Generates histories with forks, and compares every selected restore with a model that knows each entry's true time
 * and predecessor. Parent selection, restore selection and retention are real; the nodes and archives are simulated.
 */
@Tag("slow")
@Tag("seeded")
final class ForkedHistoryPropertyTest {
    private static final int EVENTS = 25;
    private static final long JUMP_MILLIS = Duration.ofDays(30).toMillis();

    /** A rehearsal is a copy of production that was restored from a backup and uses the same repository. */
    private enum Event {
        WRITE,
        BACKUP,
        FULL_BACKUP,
        EXTRA_FULL_BACKUP,
        MANUAL_BACKUP,
        MERGE,
        RESTART,
        COPY_VOLUME,
        REVERT_VOLUME,
        RESTORE,
        ABORTED_RESTORE,
        START_REHEARSAL,
        REHEARSAL_BACKUP,
        REHEARSAL_PRUNE,
        CLOCK_JUMP,
        PRUNE,
        CATALOG_REBUILD
    }

    private int timesRestored;
    private int timesRefused;
    private int timesRebased;

    @Test
    void shouldRestoreTheModelsStateOrRefuseAndNeverPruneTheNewestBackup() {
        runScenarios(300);
    }

    @Test
    @Tag("weekly-processes")
    void shouldAlsoHandleRareHistories() {
        runScenarios(Campaign.scaled(2_000, 100_000));
    }

    private void runScenarios(int runs) {
        Campaign.of("forked histories", runs, runs).forEachSeed(seed -> new Scenario(new Random(seed)).run());

        assertThat(timesRestored).as("restores to a random time").isGreaterThan(timesRefused / 10);
        assertThat(timesRebased).as("restores from a cheaper full backup").isGreaterThan(timesRestored / 20);
    }

    private final class Scenario {
        private final Random random;
        private final ModelRepository repository = new ModelRepository();
        private final Instant start = repository.now();
        private final ModelCluster production = new ModelCluster(repository, ModelEntry.ORIGIN);
        private final List<Event> events = new ArrayList<>();
        private ModelCluster.Volume copy = production.volume;
        private Optional<ModelCluster> rehearsal = Optional.empty();

        /**
         * Whether production has had no backup since a revert, so that the repository alone cannot know of the revert.
         */
        private boolean revertIsHidden;

        Scenario(Random random) {
            this.random = random;
        }

        void run() throws IOException {
            production.backUp(true);
            // Each history uses only some kinds of event, so that quiet histories occur too.
            List<Event> kinds = Stream.concat(
                            Stream.of(Event.WRITE, Event.BACKUP),
                            Stream.of(Event.values()).filter(event -> random.nextInt(3) > 0))
                    .toList();
            for (int step = 0; step < EVENTS; step++) {
                repository.advance(Duration.ofMinutes(2 + random.nextInt(600)));
                Event event = kinds.get(random.nextInt(kinds.size()));
                events.add(event);
                apply(event);
                checkRestores(Optional.of(production.point()));
                if (!revertIsHidden) {
                    checkRestores(Optional.empty());
                }
            }
        }

        private void apply(Event event) throws IOException {
            switch (event) {
                case WRITE -> IntStream.rangeClosed(0, random.nextInt(4)).forEach(write -> production.append(0));
                case BACKUP -> production.backUp(random.nextBoolean());
                case FULL_BACKUP, MERGE -> production.runJob(event == Event.MERGE);
                case EXTRA_FULL_BACKUP -> production.createExtraFullBackup();
                case MANUAL_BACKUP -> production.createManualBackup();
                case RESTART, CLOCK_JUMP -> {
                    production.skewMillis =
                            event == Event.RESTART ? 0 : random.nextBoolean() ? JUMP_MILLIS : -JUMP_MILLIS;
                    restartWith(production.volume);
                }
                case COPY_VOLUME -> copy = production.volume;
                case REVERT_VOLUME -> {
                    restartWith(copy);
                    revertIsHidden = true;
                }
                case RESTORE, ABORTED_RESTORE -> restoreInPlace(event == Event.RESTORE);
                case START_REHEARSAL -> rehearsal = Optional.of(new ModelCluster(repository, restoreAnyBackup()));
                case REHEARSAL_BACKUP -> {
                    if (rehearsal.isPresent()) {
                        rehearsal.get().runJob(random.nextBoolean());
                    }
                }
                case REHEARSAL_PRUNE -> rehearsal.ifPresent(this::prune);
                case PRUNE -> prune(production);
                case CATALOG_REBUILD -> checkRebuild();
            }
            revertIsHidden &= !repository.hasBackupOf(production.volume.head());
        }

        private void restartWith(ModelCluster.Volume volume) {
            production.volume = volume;
            production.append(1 + random.nextInt(2));
        }

        private void restoreInPlace(boolean completes) throws IOException {
            if (revertIsHidden && completes) {
                production.backUp(true);
                revertIsHidden = false;
            }
            ModelCluster.Volume before = production.volume;
            production.restore(restoreAnyBackup());
            if (random.nextBoolean()) {
                production.backUp(false);
            }
            if (completes) {
                repository.catalog.update(tree ->
                        tree.afterRestore(before.head().point, Successor.at(production.point()), repository.now()));
            } else {
                restartWith(before);
            }
        }

        /** Restores a backup by its ID, which must work on every branch. */
        private ModelEntry restoreAnyBackup() {
            List<CatalogEntry> entries = repository.catalog.entries();
            CatalogEntry named = entries.get(random.nextInt(entries.size()));
            RestoreTarget target = new RestoreTarget.AtIndex(named.last().index());
            ModelEntry restored =
                    restore(repository.catalog.selector(Optional.empty()).chooseWith(named, target), target);
            assertThat(restored).as("%s after %s", named.id(), events).isSameAs(repository.endOf(named));
            return restored;
        }

        private void prune(ModelCluster pruner) {
            Optional<ModelEntry> newest = newestBackedUp();
            int count = 1 + random.nextInt(3);
            BackupRetentionPolicy policy = random.nextBoolean()
                    ? new BackupRetentionPolicy(count, 0, 0, 0, 0)
                    : new BackupRetentionPolicy(0, 0, count, 0, 0);
            repository.catalog.prune(policy, Optional.of(pruner.point()));
            if (!revertIsHidden) {
                repository.catalog.pruneMerged();
            }
            if (pruner == production || !revertIsHidden) {
                assertThat(newestBackedUp())
                        .as("the newest backup after %s", events)
                        .isEqualTo(newest);
            }
            if (!hasForked()) {
                List<CatalogEntry> kept = repository.catalog.entries();
                assertThat(kept)
                        .filteredOn(entry -> entry.extraAfter() != null)
                        .as("the extra full backups, with their regular ones, after %s", events)
                        .allMatch(extra ->
                                kept.stream().anyMatch(entry -> entry.id().equals(extra.extraAfter())));
            }
            if (!hasForked() && policy.last() == 1) {
                assertThat(repository.catalog.tree().branches())
                        .as("branches after %s", events)
                        .hasSize(1);
            }
        }

        /** Loses the catalog and any share of its copies, with final backups, gaps and failed drills among the entries. */
        private void checkRebuild() {
            InMemoryCatalog before = repository.catalog.map(entry -> switch (random.nextInt(12)) {
                case 0 -> entry.parent() == null && entry.mergeLevel() == null ? entry.asFinalBefore("9f2c") : entry;
                case 1 -> entry.parent() == null ? entry.withFullReason("a gap") : entry;
                case 2 -> entry.withDrill(new BackupCheckResult(0, false, VerificationLevel.RESTORED, "it failed"));
                default -> entry;
            });
            double lostCopies = List.of(0.0, 0.1, 0.5, 1.0).get(random.nextInt(4));
            InMemoryCatalog rebuilt = before.map(
                    entry -> entry.rebuiltWith(Optional.of(entry).filter(copy -> random.nextDouble() >= lostCopies)));
            int[] counts = new int[5];
            IntStream.rangeClosed(0, random.nextInt(2))
                    .forEach(rule -> counts[random.nextInt(5)] = 1 + random.nextInt(3));
            BackupRetentionPolicy policy =
                    new BackupRetentionPolicy(counts[0], counts[1], counts[2], counts[3], counts[4]);
            Optional<HistoryPoint> live = Optional.of(production.point());
            Instant now = repository.now().plus(Duration.ofDays(random.nextInt(10)));

            assertThat(rebuilt.kept(policy, live, now))
                    .as("the backups that '%s' keeps after %s", policy.describe(), events)
                    .containsAll(before.kept(policy, live, now));
        }

        private void checkRestores(Optional<HistoryPoint> live) {
            BackupSelector selector = repository.catalog.selector(live);
            try {
                BackupChain latest =
                        selector.chains(ModelEntry.CLUSTER).newestUsable().orElseThrow();
                assertThat(newestBackedUp())
                        .as("latest after %s, live %s", events, live.isPresent())
                        .containsSame(restore(latest, RestoreTarget.LATEST));
            } catch (CtlException refusal) {
                assertThat(refusal).hasMessageContaining("has forked");
                assertThat(live.isPresent() ? revertIsHidden || looksReverted() : hasForked())
                        .as("a reason to refuse after %s, live %s", events, live.isPresent())
                        .isTrue();
                return;
            }
            long millis = random.nextLong(start.toEpochMilli(), repository.now().toEpochMilli());
            RestoreTarget target = new RestoreTarget.AtTime(Instant.ofEpochMilli(millis));
            try {
                ModelEntry restored =
                        restore(selector.choose(ModelEntry.CLUSTER, target).chain(), target);
                assertThat(production
                                .volume
                                .past()
                                .filter(entry -> entry.trueMillis <= millis)
                                .findFirst())
                        .as("%s after %s", target, events)
                        .containsSame(restored);
                timesRestored++;
            } catch (CtlException refusal) {
                assertThat(refusal.exitCode()).isEqualTo(ExitCode.NOT_COVERED);
                timesRefused++;
            }
        }

        /** Restores the chain, and checks that a cheaper full backup, from any branch, gives the same state. */
        private ModelEntry restore(BackupChain chain, RestoreTarget target) {
            ModelEntry state = repository.restore(chain, target);
            CheaperBase.find(chain, target, repository.catalog.entries()).ifPresent(base -> {
                assertThat(repository.restore(new BackupChain(base.archives()), target))
                        .as("%s from %s after %s", target, base.full().id(), events)
                        .isSameAs(state);
                timesRebased++;
            });
            return state;
        }

        private Optional<ModelEntry> newestBackedUp() {
            return production.volume.past().filter(repository::hasBackupOf).findFirst();
        }

        /**
         * With a wrong clock, a restore can reuse another branch's epoch. Until its first backup, it looks like a
         * revert.
         */
        private boolean looksReverted() {
            return production.volume.head().log().noneMatch(repository::hasBackupOf)
                    && repository.catalog.entries().stream()
                            .anyMatch(
                                    entry -> entry.epoch() == production.point().epoch());
        }

        private boolean hasForked() {
            return !Collections.disjoint(
                    events, List.of(Event.REVERT_VOLUME, Event.ABORTED_RESTORE, Event.REHEARSAL_BACKUP));
        }
    }
}
