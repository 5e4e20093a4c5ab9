package io.raftkv.ctl.feature.backup.create;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.service.repository.BackupRetentionPolicy;
import io.raftkv.ctl.service.repository.BackupSelector;
import io.raftkv.ctl.service.repository.Successor;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mixes offline backups, whose tails the cluster may commit or overwrite, with other backups and pruning. */
@Tag("seeded")
final class UnconfirmedTailPropertyTest {
    private static final int EVENTS = 20;
    private static final BackupRetentionPolicy KEEP_ONE = new BackupRetentionPolicy(1, 0, 0, 0, 0);

    private enum Event {
        WRITE,
        BACKUP,
        MERGE,
        PRUNE,
        COMMITTED_TAIL,
        LAGGING_FOLLOWER,
        OVERWRITTEN_TAIL,
        OVERWRITTEN_TAIL_AND_PRUNE,
        OVERWRITTEN_TAIL_BACKED_UP_LATE,
        EVERY_MEMBER_BACKED_UP
    }

    @Test
    void shouldNeitherForkNorRestoreNorExtendAnOverwrittenTailAndKeepTheGoodBackups() {
        Campaign.of("unconfirmed tails", 150, 50_000).forEachSeed(seed -> new Scenario(new Random(seed)).run());
    }

    @Test
    void shouldNotRestoreATailThatAnIdleClusterHasDiscarded() throws IOException {
        Scenario scenario = new Scenario(new Random(1));
        CatalogEntry offline = scenario.backUpOffline(scenario.tail());
        BackupSelector selector = scenario.selector(Optional.of(scenario.cluster.point()));

        CatalogEntry latest = selector.latest(Optional.empty());

        assertThat(scenario.repository.endOf(latest)).isSameAs(scenario.head());
        assertThat(selector.notesOnOtherBranches(latest))
                .singleElement()
                .asString()
                .contains(offline.id(), "discarded");
    }

    @Test
    void shouldKeepAnOverwrittenBackupAsLongAsTheRulesKeepBackupsOfItsAge() throws IOException {
        Scenario scenario = new Scenario(new Random(1));
        CatalogEntry offline = scenario.backUpOffline(scenario.tail());
        scenario.cluster.append(1);
        scenario.cluster.createManualBackup();

        scenario.repository.catalog.prune(new BackupRetentionPolicy(2, 0, 0, 0, 0), Optional.empty());
        assertThat(scenario.repository.catalog.entries()).contains(offline);
        scenario.repository.catalog.prune(KEEP_ONE, Optional.empty());
        assertThat(scenario.repository.catalog.entries()).hasSize(1).doesNotContain(offline);
    }

    @Test
    void shouldStillReportAForkIfTheFirstBackupAfterARevertIsOffline() throws IOException {
        Scenario scenario = new Scenario(new Random(1));
        ModelCluster.Volume copy = scenario.cluster.volume;
        scenario.cluster.append(2);
        scenario.cluster.createManualBackup();
        scenario.cluster.volume = copy;
        scenario.cluster.append(1);

        scenario.backUpOffline(scenario.head());

        assertThat(scenario.repository.catalog.tree().branches()).hasSize(2);
    }

    @Test
    void shouldRetireABranchThatEndsInAnOverwrittenTail() throws IOException {
        Scenario scenario = new Scenario(new Random(1));
        scenario.backUpOffline(scenario.tail());
        scenario.cluster.append(1);
        HistoryPoint replaced = scenario.cluster.point();
        scenario.cluster.restore(scenario.head());

        scenario.repository.catalog.update(
                tree -> tree.afterRestore(replaced, Successor.at(scenario.cluster.point()), scenario.repository.now()));
        scenario.cluster.backUp(true);

        assertThat(scenario.repository.catalog.tree().histories()).hasSize(1);
    }

    private static final class Scenario {
        private final Random random;
        private final ModelRepository repository = new ModelRepository();
        private final ModelCluster cluster = new ModelCluster(repository, ModelEntry.ORIGIN);
        private final ModelEntry snapshot = head();
        private final List<Event> events = new ArrayList<>();

        /** Whether only the running cluster shows that a tail was overwritten. */
        private boolean overwriteIsHidden;

        Scenario(Random random) throws IOException {
            this.random = random;
            cluster.backUp(true);
        }

        void run() throws IOException {
            for (int step = 0; step < EVENTS; step++) {
                repository.advance(Duration.ofMinutes(2 + random.nextInt(600)));
                Event event = Event.values()[random.nextInt(Event.values().length)];
                events.add(event);
                apply(event);
                overwriteIsHidden &= !repository.hasBackupOf(head());
                check();
            }
        }

        private void apply(Event event) throws IOException {
            switch (event) {
                case WRITE -> cluster.append(0);
                case BACKUP -> cluster.backUp(random.nextBoolean());
                case MERGE -> cluster.runJob(true);
                case PRUNE -> prune();
                case COMMITTED_TAIL -> {
                    cluster.append(0);
                    backUpOffline(head());
                    assertThat(repository.endOf(selector(Optional.empty()).latest(Optional.empty())))
                            .as("latest after %s", events)
                            .isSameAs(head());
                }
                case LAGGING_FOLLOWER ->
                    backUpOffline(
                            head().log().skip(random.nextInt(4)).findFirst().orElse(snapshot));
                case OVERWRITTEN_TAIL, OVERWRITTEN_TAIL_AND_PRUNE -> {
                    backUpOffline(tail());
                    if (event == Event.OVERWRITTEN_TAIL_AND_PRUNE) {
                        prune();
                    }
                    cluster.append(1);
                    overwriteIsHidden = true;
                }
                case OVERWRITTEN_TAIL_BACKED_UP_LATE, EVERY_MEMBER_BACKED_UP -> {
                    ModelEntry tail = tail();
                    cluster.append(1);
                    if (event == Event.EVERY_MEMBER_BACKED_UP) {
                        backUpOffline(head());
                    } else {
                        cluster.backUp(false);
                    }
                    backUpOffline(tail);
                }
            }
        }

        private void prune() {
            Optional<ModelEntry> confirmed = newestConfirmed();
            repository.catalog.prune(KEEP_ONE, Optional.of(cluster.point()).filter(point -> random.nextBoolean()));
            assertThat(newestConfirmed())
                    .as("the newest confirmed backup after %s", events)
                    .isEqualTo(confirmed);
        }

        private void check() {
            assertThat(repository.catalog.tree().branches())
                    .as("branches after %s", events)
                    .hasSize(1);
            checkLatest(Optional.of(cluster.point()));
            if (!overwriteIsHidden) {
                checkLatest(Optional.empty());
            }
            List<CatalogEntry> entries = repository.catalog.entries();
            assertThat(entries)
                    .filteredOn(entry ->
                            entry.parent() == null && !entry.createdBy().equals("model"))
                    .as("the offline backups after %s", events)
                    .allSatisfy(offline -> {
                        assertThat(entries).noneMatch(entry -> offline.id().equals(entry.parent()));
                        RestoreTarget end =
                                new RestoreTarget.AtIndex(offline.last().index());
                        assertThat(selector(Optional.empty())
                                        .chooseWith(offline, end)
                                        .end())
                                .isEqualTo(offline);
                    });
            assertThat(cluster.select(cluster.point()).parent().map(repository::endOf))
                    .as("the next incremental backup's parent after %s", events)
                    .isEqualTo(newestConfirmed());
        }

        private void checkLatest(Optional<HistoryPoint> live) {
            CatalogEntry latest = selector(live)
                    .chains(ModelEntry.CLUSTER)
                    .newestUsable()
                    .orElseThrow()
                    .end();
            assertThat(head().log().filter(repository::hasBackupOf).findFirst())
                    .as("latest after %s, live %s", events, live.isPresent())
                    .containsSame(repository.endOf(latest));
        }

        private Optional<ModelEntry> newestConfirmed() {
            List<ModelEntry> ends = repository.catalog.entries().stream()
                    .filter(entry -> entry.createdBy().equals("model"))
                    .map(repository::endOf)
                    .toList();
            return head().log().filter(ends::contains).findFirst();
        }

        /** Returns the end of the entries that the leader has stored, but not replicated. */
        ModelEntry tail() {
            ModelEntry end = head();
            for (int count = 1 + random.nextInt(5); count > 0; count--) {
                long now = repository.tick();
                end = end.next(cluster.point().epoch(), 0, now, now);
            }
            return end;
        }

        CatalogEntry backUpOffline(ModelEntry end) {
            return repository.storeOffline(random.nextBoolean() ? snapshot : end, end, 0);
        }

        ModelEntry head() {
            return cluster.volume.head();
        }

        BackupSelector selector(Optional<HistoryPoint> live) {
            return repository.catalog.selector(live);
        }
    }
}
