package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CatalogEntryFixtures;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests restore selection and pruning when a restore or a reverted disk has split a cluster's backups into branches.
 * The catalog has no lineages (term fingerprints), as in versions before 1.3.0, so only epochs, indexes and times
 * distinguish the branches. {@code backUp} takes an epoch and a last index.
 */
final class BranchTreeTest {
    private static final BackupRetentionPolicy KEEP_ONE = new BackupRetentionPolicy(1, 0, 0, 0, 0);

    private final InMemoryCatalog catalog = new InMemoryCatalog();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void shouldSelectFromASequenceOfRestoresButPruneItOnlyAfterAConfirmation() {
        CatalogEntry before = backUp(1, 50);
        CatalogEntry after = backUp(2, 20);

        assertThat(latest(Optional.empty())).isEqualTo(after);
        assertThat(catalog.selector(Optional.empty())
                        .choose("one", new RestoreTarget.AtIndex(50))
                        .chain()
                        .end())
                .isEqualTo(before);
        assertThat(pruneAndList()).containsExactly(before, after);

        retire(before, after);
        assertThat(pruneAndList()).containsExactly(after);
    }

    @Test
    void shouldCountARetiredBranchAndItsSuccessorTogetherInADailyRule() {
        BackupRetentionPolicy keepSevenDays = new BackupRetentionPolicy(0, 0, 7, 0, 0);
        CatalogEntry previousDay = backUp(1, 10);
        now = now.plus(Duration.ofDays(1));
        CatalogEntry before = backUp(1, 50);
        CatalogEntry after = backUp(2, 20);

        catalog.prune(keepSevenDays, Optional.empty());
        assertThat(catalog.entries()).containsExactly(previousDay, before, after);

        retire(before, after);
        catalog.prune(keepSevenDays, Optional.empty());
        assertThat(catalog.entries()).containsExactly(previousDay, after);
    }

    @Test
    void shouldCancelAConfirmationWhenTheIdlePredecessorIsBackedUpAgain() {
        CatalogEntry before = backUp(1, 50);
        CatalogEntry after = backUp(2, 20);
        retire(before, after);

        now = now.plusSeconds(60);
        CatalogEntry again = add(1, 50, before.lastStampMillis());

        assertThat(pruneAndList()).containsExactly(after, again);
    }

    @Test
    void shouldListTheCandidatesOfAnAbortedRestoreUnlessTheClusterResponds() {
        backUp(1, 10);
        CatalogEntry abandoned = backUp(2, 90);
        CatalogEntry live = backUp(1, 20);

        assertThatThrownBy(() -> latest(Optional.empty())).hasMessageContainingAll(abandoned.id(), live.id());
        assertThat(latest(Optional.of(HistoryPoint.startOfEpoch("one", 1)))).isEqualTo(live);
        assertThat(pruneAndList()).containsExactly(abandoned, live);
    }

    @Test
    void shouldNotSelectAnAbandonedEpochWhenTheLiveBackupsAreGone() {
        backUp(2, 90);

        assertThatThrownBy(() -> latest(Optional.of(HistoryPoint.startOfEpoch("one", 1))))
                .hasMessageContaining("has had no backup since the fork");
    }

    @Test
    void shouldKeepTheEvidenceOfARevertAfterTheIndexHasCaughtUp() {
        backUp(1, 10);
        CatalogEntry reverted = backUp(1, 90);
        CatalogEntry evidence = backUp(1, 20);
        CatalogEntry live = backUp(1, 100);

        pruneAndList();

        assertThat(pruneAndList()).containsExactly(reverted, evidence, live);
        assertThat(latest(Optional.of(live.end()))).isEqualTo(live);
    }

    @Test
    void shouldKeepTheManualBackupBeforeARestoreUntilItLeavesTheRecoveryWindow() {
        BackupRetentionPolicy keepOneDay = new BackupRetentionPolicy(0, 0, 1, 0, 0);
        CatalogEntry continuous = CatalogEntryFixtures.reaching(30, now).withMergeLevel(0);
        catalog.add(continuous);
        backUp(1, 40);
        CatalogEntry manual = backUp(1, 50);
        CatalogEntry restored = backUp(2, 20);
        retire(manual, restored);

        catalog.prune(keepOneDay, Optional.empty());
        assertThat(catalog.entries()).containsExactly(continuous, manual, restored);

        now = now.plus(Duration.ofDays(1));
        CatalogEntry nextDay = backUp(2, 60);
        catalog.prune(keepOneDay, Optional.empty());
        assertThat(catalog.entries()).containsExactly(nextDay);
    }

    /** Confirms that the successor has replaced the branch, which allows the branch to be pruned. */
    private void retire(CatalogEntry branch, CatalogEntry successor) {
        catalog.update(tree -> tree.retire(
                tree.containing(branch).get(0), tree.containing(successor).get(0)));
    }

    /** Selects the latest backup. {@code live} is the running cluster's position, or empty if it does not respond. */
    private CatalogEntry latest(Optional<HistoryPoint> live) {
        return catalog.selector(live).latest(Optional.empty());
    }

    private List<CatalogEntry> pruneAndList() {
        catalog.prune(KEEP_ONE, Optional.empty());
        return catalog.entries();
    }

    private CatalogEntry backUp(long epoch, long index) {
        now = now.plusSeconds(60);
        return add(epoch, index, now.toEpochMilli());
    }

    private CatalogEntry add(long epoch, long index, long stampMillis) {
        ObjectNode json = Json.mapper().valueToTree(CatalogEntryFixtures.reaching(index, now));
        json.put("epoch", epoch).put("last_stamp_millis", stampMillis);
        CatalogEntry entry = Json.mapper().convertValue(json, CatalogEntry.class);
        catalog.add(entry);
        return entry;
    }
}
