package io.raftkv.ctl.service.repository;

import static io.raftkv.ctl.service.repository.BackupSequence.CORRUPT;
import static io.raftkv.ctl.service.repository.BackupSequence.FAILED_DRILL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.ChainSelection;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which of several intact chains is restored, copied or extended. */
final class BackupChainSelectionTest {
    private final BackupSequence backups = new BackupSequence();

    @Test
    void shouldRestoreFromTheLatestSnapshotWithTheFewestArchives() {
        CatalogEntry older = backups.full(10);
        CatalogEntry newer = backups.full(20);
        CatalogEntry first = backups.incremental(newer, 30);
        CatalogEntry merged = backups.incremental(newer, 40);
        CatalogEntry second = backups.incremental(first, 40);
        CatalogEntry longReplay = backups.incremental(older, 40);

        for (RestoreTarget target : List.of(new RestoreTarget.AtIndex(35), RestoreTarget.LATEST)) {
            assertThat(choose(target, older, newer, merged, first, second, longReplay))
                    .isEqualTo(merged);
        }
    }

    @Test
    void shouldSkipABackupThatFailedItsDrillUnlessThereIsNoAlternative() {
        CatalogEntry oldest = backups.full(5);
        CatalogEntry good = backups.full(10, 30);
        CatalogEntry failed = backups.full(20, 40).withDrill(FAILED_DRILL);
        CatalogEntry child = backups.incremental(failed, 50);

        assertThat(newestUsable(oldest, good, failed)).isEqualTo(good);
        assertThat(newestUsable(oldest, good, failed, child)).isEqualTo(child);
        assertThat(newestUsable(good.withDrill(FAILED_DRILL), failed)).isEqualTo(failed);
        assertThat(choose(new RestoreTarget.AtIndex(25), good, failed)).isEqualTo(good);
        assertThat(choose(new RestoreTarget.AtIndex(35), good, failed)).isEqualTo(failed);
    }

    @Test
    void shouldRestoreAFinalBackupByIndexButNeverAsTheLatest() {
        CatalogEntry regular = backups.full(10);
        CatalogEntry finalBackup = backups.full(20).asFinalBefore("9f2c");

        assertThat(newestUsable(regular, finalBackup)).isEqualTo(regular);
        assertThat(choose(RestoreTarget.LATEST, regular, finalBackup)).isEqualTo(regular);
        assertThat(choose(new RestoreTarget.AtIndex(20), regular, finalBackup)).isEqualTo(finalBackup);
    }

    @Test
    void shouldRestoreTheLatestFromTheNewestBranchThatHasAnIntactBackup() {
        CatalogEntry replaced = backups.full(50);
        CatalogEntry current = backups.from("one", 2).full(20);
        BackupHistory history = new BackupHistory(
                BranchTree.of(List.of(replaced, current), List.of()).branches());

        assertThat(BackupChainResolver.of(List.of(replaced, current), history).choose(RestoreTarget.LATEST, "main"))
                .isEqualTo(new ChainSelection(chainOf(current), List.of()));
        assertThat(BackupChainResolver.of(List.of(replaced, current.withVerification(CORRUPT)), history)
                        .newestUsable())
                .contains(chainOf(replaced));
    }

    @Test
    void shouldIgnoreOtherBranchesAndFinalBackupsWhenExplainingAnUncoveredTarget() {
        CatalogEntry full = backups.full(10);
        CatalogEntry corrupt = backups.incremental(full, 20).withVerification(CORRUPT);
        CatalogEntry finalBackup = backups.full(30).asFinalBefore("9f2c");
        CatalogEntry rehearsal = backups.from("one", 2).full(15);
        List<CatalogEntry> catalog = List.of(full, corrupt, finalBackup, rehearsal);
        BackupChainResolver chains = BackupChainResolver.of(
                catalog, BranchTree.of(catalog, List.of()).historyAt(full.end()));
        RestoreTarget afterAll = new RestoreTarget.AtTime(backups.now().plusSeconds(1));

        for (RestoreTarget target : List.of(new RestoreTarget.AtIndex(15), afterAll)) {
            assertThatThrownBy(() -> chains.choose(target, "main"))
                    .hasMessageContainingAll(corrupt.id(), CORRUPT.problem())
                    .hasMessageNotContaining(rehearsal.id());
        }
    }

    @Test
    void shouldListTheLongestVerifiedChainOfEachFullBackupInLogOrder() {
        CatalogEntry restored = backups.from("one", 2).full(5);
        CatalogEntry older = backups.from("one", 1).full(10);
        CatalogEntry newer = backups.full(20);
        CatalogEntry first = backups.incremental(older, 30);
        CatalogEntry merged = backups.incremental(older, 40);
        CatalogEntry second = backups.incremental(first, 40);
        CatalogEntry unverified = backups.incremental(second, 50).withVerification(null);

        assertThat(resolve(restored, older, newer, first, merged, second, unverified)
                        .longestVerified())
                .containsExactly(chainOf(older, merged), chainOf(newer), chainOf(restored));
    }

    /** The next chain starts at index 30. */
    @ParameterizedTest
    @CsvSource({"29, 0, true", "29, 29, true", "28, 29, false", "30, 0, false"})
    void shouldExtendThePreviousChainIfItLeavesAGapThatTheNodesCanFill(long end, long retained, boolean extended) {
        CatalogEntry oldest = backups.full(5);
        CatalogEntry previous = backups.full(10, end);
        CatalogEntry next = backups.full(30);
        CatalogEntry otherEpoch = backups.from("one", 2).full(20, 40);

        assertThat(resolve(oldest, previous, next, otherEpoch).unfinishedBefore(chainOf(next), retained))
                .isEqualTo(extended ? Optional.of(chainOf(previous)) : Optional.empty());
    }

    @Test
    void shouldCopyAnExtraFullBackupWithTheChainsSinceItsRegularFullBackup() {
        CatalogEntry unrelated = backups.full(5);
        CatalogEntry regular = backups.full(10);
        CatalogEntry before = backups.continuous(regular, 20);
        CatalogEntry extra = backups.full(20).asExtraAfter(regular.backupId());
        CatalogEntry after = backups.continuous(extra, 30);
        CatalogEntry later = backups.full(30).asExtraAfter(regular.backupId());
        CatalogEntry afterRevert = backups.full(15).asExtraAfter(regular.backupId());

        assertThat(resolve(unrelated, regular, before, extra, after, later, afterRevert)
                        .sinceRegularFullBackup(chainOf(extra, after)))
                .containsExactly(regular, before, extra, after);
    }

    private static BackupChainResolver resolve(CatalogEntry... catalog) {
        return BackupChainResolver.of(List.of(catalog));
    }

    private static BackupChain chainOf(CatalogEntry... archives) {
        return new BackupChain(List.of(archives));
    }

    private static CatalogEntry choose(RestoreTarget target, CatalogEntry... catalog) {
        return resolve(catalog).choose(target, "main").chain().end();
    }

    private static CatalogEntry newestUsable(CatalogEntry... catalog) {
        return resolve(catalog).newestUsable().orElseThrow().end();
    }
}
