package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.service.repository.catalog.BackupBranch;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which branches are open after restores, rehearsals and reverts, as {@code runbooks/branches.md} describes. */
final class BranchTreeSuccessionTest {
    private static final Optional<HistoryPoint> CLUSTER_DOWN = Optional.empty();

    private final BackupSequence backups = new BackupSequence();

    @Test
    void shouldUseOnlyTheRunningClusterToChooseAtAFork() {
        CatalogEntry production = backups.full(50);
        CatalogEntry rehearsal = backups.from("one", 2).full(20);
        CatalogEntry otherCluster = backups.from("two", 1).full(70);
        BranchTree tree = treeOf(production, rehearsal, otherCluster);

        for (Optional<HistoryPoint> live : List.of(CLUSTER_DOWN, runningAt(otherCluster))) {
            assertThat(tree.isUndetermined("one", live)).isTrue();
            assertThat(tree.current("one", live)).isEmpty();
            assertThat(tips(tree.protecting("one", live))).isEmpty();
        }
        assertThat(tree.isUndetermined("one", runningAt(production))).isFalse();
        assertThat(tips(tree.protecting("one", runningAt(production)))).containsExactly(production);
        assertThat(tree.isUndetermined("two", CLUSTER_DOWN)).isFalse();
        assertThat(tips(tree.protecting("two", runningAt(production)))).containsExactly(otherCluster);
    }

    @Test
    void shouldReportAForkOnlyForTheClusterWithSeveralOpenBranches() {
        CatalogEntry production = backups.full(50);
        CatalogEntry rehearsal = backups.from("one", 2).full(20);
        CatalogEntry otherCluster = backups.from("two", 1).full(70);
        BranchTree tree = treeOf(production, rehearsal, otherCluster);

        assertThat(tree.hasFork(Set.of())).isTrue();
        assertThat(tree.hasFork(Set.of("one"))).isTrue();
        assertThat(tree.hasFork(Set.of("two"))).isFalse();
        assertThat(treeOf(production, otherCluster).hasFork(Set.of())).isFalse();
    }

    /** The second restore ran with a slow clock, so its epoch is lower than the epoch that it replaced. */
    @Test
    void shouldJoinCompletedRestoresIntoOneHistoryInTheOrderOfTheirBackups() {
        CatalogEntry first = backups.from("one", 5).full(50);
        CatalogEntry second = backups.from("one", 3).full(20);
        CatalogEntry third = backups.from("one", 9).full(30);

        BranchTree tree = restore(restore(treeOf(first, second, third), first, second), second, third);

        assertThat(open(tree)).containsExactly(List.of(third, second, first));
        assertThat(tips(tree.protecting("one", CLUSTER_DOWN))).containsExactly(third, second, first);
        assertThat(tips(tree.historyAt(second.end()))).containsExactly(second, first);
        assertThat(tree.lastKnownAfter(first.end())).contains(third.end());
    }

    @Test
    void shouldNotRetireABranchThatWasBackedUpAfterTheRestoreCompleted() {
        CatalogEntry old = backups.full(50);
        Instant backedUp = backups.now();
        CatalogEntry restored = backups.from("one", 2).full(20);
        BranchTree tree = treeOf(old, restored);
        Successor successor = Successor.at(restored.end());

        assertThat(open(tree.afterRestore(old.end(), successor, backedUp))).containsExactly(List.of(restored, old));
        assertThat(open(tree.afterRestore(old.end(), successor, backedUp.minusMillis(1))))
                .containsExactly(List.of(restored), List.of(old));
    }

    @Test
    void shouldRetireNothingIfTheReplacedSideOfAForkIsUnknown() {
        CatalogEntry reverted = backups.full(50);
        CatalogEntry live = backups.full(20);
        CatalogEntry restored = backups.from("one", 2).full(10);
        HistoryPoint onlyEpoch = HistoryPoint.startOfEpoch("one", 1);

        BranchTree tree =
                treeOf(reverted, live, restored).afterRestore(onlyEpoch, Successor.at(restored.end()), backups.now());

        assertThat(open(tree)).containsExactly(List.of(restored), List.of(live), List.of(reverted));
        assertThat(tree.lastKnownAfter(onlyEpoch)).isEmpty();
        assertThat(tree.lastKnownAfter(live.end())).contains(live.end());
    }

    @Test
    void shouldUseTheReplacedBranchUntilTheRestoredClusterHasABackup() {
        CatalogEntry production = backups.full(50);
        CatalogEntry rehearsal = backups.from("one", 2).full(20);
        CatalogEntry notStored = backups.from("one", 3).full(20);
        BranchTree forked = treeOf(production, rehearsal);

        assertThat(forked.current("one", runningAt(notStored))).isEmpty();
        assertThat(restore(forked, production, notStored).current("one", runningAt(notStored)))
                .map(BranchTreeSuccessionTest::tips)
                .contains(List.of(production));
    }

    @Test
    void shouldUseTheOnlyHistoryAfterAnUnrecordedRestoreUnlessItsEpochIsHigher() {
        CatalogEntry first = backups.full(50);
        CatalogEntry second = backups.from("one", 3).full(20);
        BranchTree tree = restore(treeOf(first, second), first, second);

        assertThat(tree.current("one", Optional.of(HistoryPoint.startOfEpoch("one", 4))))
                .map(BranchTreeSuccessionTest::tips)
                .contains(List.of(second, first));
        assertThat(tree.current("one", Optional.of(HistoryPoint.startOfEpoch("one", 2))))
                .isEmpty();
    }

    @Test
    void shouldCountOnlyEarlierBackupsAndRequireAChoiceAfterARevert() {
        CatalogEntry oldest = backups.full(10);
        CatalogEntry shared = backups.full(20);
        CatalogEntry reverted = backups.full(90);
        CatalogEntry next = backups.full(30);
        BranchTree tree = treeOf(oldest, shared, reverted);

        assertThat(tree.current("one", runningAt(next))).isEmpty();
        assertThat(tree.protecting("one", runningAt(next)).filter(List.of(oldest, shared, reverted)))
                .containsExactly(shared, oldest);
        assertThat(treeOf(oldest, shared).current("one", runningAt(next)))
                .as("the same point without the revert")
                .map(BranchTreeSuccessionTest::tips)
                .contains(List.of(shared));
    }

    @Test
    void shouldNotAssignTheBackupsBeforeAForkToEitherSideAlone() {
        CatalogEntry shared = backups.full(10);
        CatalogEntry reverted = backups.full(90);
        CatalogEntry live = backups.full(30);
        BranchTree tree = treeOf(shared, reverted, live);

        assertThat(tree.branches()).extracting(tree::exclusiveTo).containsExactly(List.of(live), List.of(reverted));
    }

    @Test
    void shouldLetTheOperatorReverseOneRetirementWithoutAffectingOthers() {
        CatalogEntry first = backups.full(50);
        CatalogEntry production = backups.from("one", 2).full(20);
        CatalogEntry rehearsal = backups.from("one", 3).full(20);
        BranchTree tree = restore(treeOf(first, production, rehearsal), first, production);

        BranchTree mistaken = retire(tree, production, rehearsal);
        BranchTree corrected = retire(mistaken, rehearsal, production);

        assertThat(open(mistaken)).containsExactly(List.of(rehearsal, production, first));
        assertThat(open(corrected)).containsExactly(List.of(production, rehearsal, first));
    }

    @Test
    void shouldMarkARolledBackBranchButLeaveItOpen() {
        CatalogEntry production = backups.full(50);
        CatalogEntry aborted = backups.from("one", 2).full(20);
        Rollback rollback = new Rollback("one", 2, backups.now().toEpochMilli());

        BranchTree tree = treeOf(production, aborted)
                .afterRollback(rollback)
                .afterRollback(rollback)
                .afterRollback(new Rollback("without backups", 1, 0));

        assertThat(tree.rollbacks()).containsExactly(rollback);
        assertThat(tree.rollbackOf(tree.containing(aborted).get(0))).contains(rollback);
        assertThat(tree.rollbackOf(tree.containing(production).get(0))).isEmpty();
        assertThat(open(tree)).containsExactly(List.of(aborted), List.of(production));
    }

    @Test
    void shouldPresumeARestoreWithoutLineagesOnlyIfNoOtherBranchOverlapsInTime() {
        CatalogEntry otherCluster = backups.withoutLineages().from("two", 1).full(70);
        CatalogEntry first = backups.from("one", 1).full(50);
        CatalogEntry second = backups.from("one", 2).full(20);
        CatalogEntry firstAgain = backups.from("one", 1).full(60);
        CatalogEntry third = backups.from("one", 3).full(20);

        assertThat(tips(treeOf(otherCluster, first, second, third).protecting("one", runningAt(third))))
                .containsExactly(third, second, first);
        assertThat(treeOf(first, second, firstAgain, third).candidates("one"))
                .extracting(BranchTreeSuccessionTest::tips)
                .containsExactly(List.of(third), List.of(second), List.of(firstAgain));
    }

    private static BranchTree treeOf(CatalogEntry... entries) {
        return BranchTree.of(List.of(entries), List.of());
    }

    private static Optional<HistoryPoint> runningAt(CatalogEntry backup) {
        return Optional.of(backup.end());
    }

    private BranchTree restore(BranchTree tree, CatalogEntry replaced, CatalogEntry successor) {
        return tree.afterRestore(replaced.end(), Successor.at(successor.end()), backups.now());
    }

    private static BranchTree retire(BranchTree tree, CatalogEntry branch, CatalogEntry successor) {
        return tree.retire(
                tree.containing(branch).get(0), tree.containing(successor).get(0));
    }

    private static List<List<CatalogEntry>> open(BranchTree tree) {
        return tree.histories().stream().map(BranchTreeSuccessionTest::tips).toList();
    }

    private static List<CatalogEntry> tips(BackupHistory history) {
        return history.branches().stream().map(BackupBranch::tip).toList();
    }
}
