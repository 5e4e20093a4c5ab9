package io.raftkv.ctl.service.repository;

import static io.raftkv.ctl.service.repository.BackupSequence.CORRUPT;
import static io.raftkv.ctl.service.repository.BackupSequence.FAILED_DRILL;
import static io.raftkv.ctl.service.repository.BackupSequence.UNREADABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.MergePolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the promises in {@code runbooks/retention.md} that go beyond counting backups. */
final class RetentionRulesTest {
    private static final BackupRetentionPolicy LAST_ONE = new BackupRetentionPolicy(1, 0, 0, 0, 0);
    private static final BackupRetentionPolicy LAST_TWO = new BackupRetentionPolicy(2, 0, 0, 0, 0);
    private static final BackupRetentionPolicy ONE_DAY = new BackupRetentionPolicy(0, 0, 1, 0, 0);

    private final BackupSequence backups = new BackupSequence();

    /** Continuous backup has written one chain in each of four hours of one day. */
    @ParameterizedTest
    @CsvSource({"1, 0, 0, 0, 1", "3, 0, 0, 0, 3", "0, 2, 0, 0, 2", "3, 2, 0, 0, 3", "0, 0, 1, 0, 4", "0, 0, 0, 1, 1"})
    void shouldKeepEveryMomentOfTheLastHourlyAndDailyRules(int last, int hourly, int daily, int weekly, int chains) {
        List<CatalogEntry> catalog = new ArrayList<>();
        for (long index = 10; index <= 40; index += 10) {
            CatalogEntry full = backups.after(Duration.ofHours(1)).full(index);
            CatalogEntry first = backups.continuous(full, index + 1);
            catalog.addAll(List.of(full, first, backups.continuous(first, index + 2)));
        }

        assertThat(kept(new BackupRetentionPolicy(last, hourly, daily, weekly, 0), catalog))
                .isEqualTo(catalog.subList(catalog.size() - 3 * chains, catalog.size()));
    }

    @Test
    void shouldKeepTheFirstFiveFullBackupsAndTheLastWhenTheChainBreaksRepeatedly() {
        CatalogEntry full = backups.full(1);
        CatalogEntry continuous = backups.after(Duration.ofDays(1)).continuous(full, 3);
        CatalogEntry manual = backups.full(4);
        List<CatalogEntry> inGap = LongStream.range(10, 18)
                .mapToObj(index -> backups.full(index).withFullReason("a gap"))
                .toList();
        List<CatalogEntry> catalog = new ArrayList<>(List.of(full, continuous, manual));
        catalog.addAll(inGap);

        assertThat(catalog)
                .filteredOn(entry -> !kept(ONE_DAY, catalog).contains(entry))
                .containsExactly(manual, inGap.get(5), inGap.get(6));
    }

    @Test
    void shouldCountAnExtraFullBackupAsPartOfThePreviousChain() {
        CatalogEntry expired = backups.full(5);
        CatalogEntry regular = backups.full(10);
        CatalogEntry before = backups.continuous(regular, 20);
        CatalogEntry extra = backups.full(20).asExtraAfter(regular.backupId());
        CatalogEntry after = backups.continuous(extra, 30);
        BackupRetentionPolicy oneWeek = new BackupRetentionPolicy(0, 0, 0, 1, 0);

        assertThat(kept(oneWeek, List.of(expired, regular, before, extra, after)))
                .containsExactly(regular, before, extra, after);
        CatalogEntry next = backups.full(40);
        assertThat(kept(oneWeek, List.of(regular, before, extra, after, next))).containsExactly(next);
    }

    /** The retained full backup starts at index 20, and the incremental backup continues a retained backup. */
    @ParameterizedTest
    @CsvSource({"10, 19, false", "10, 20, true", "19, 25, true", "20, 25, false"})
    void shouldKeepAnIncrementalBackupOnlyIfItClosesAGap(long parentIndex, long lastIndex, boolean closesGap) {
        CatalogEntry parent = backups.full(parentIndex);
        CatalogEntry incremental = backups.after(Duration.ofDays(1)).incremental(parent, lastIndex);
        CatalogEntry full = backups.full(20, 30);

        assertThat(kept(new BackupRetentionPolicy(0, 0, 2, 0, 0), List.of(parent, incremental, full)))
                .isEqualTo(closesGap ? List.of(parent, incremental, full) : List.of(parent, full));
    }

    @Test
    void shouldNotKeepAnIncrementalBackupThatLeadsOnlyToADeletedFullBackup() {
        CatalogEntry parent = backups.full(10);
        CatalogEntry incremental = backups.after(Duration.ofDays(1)).incremental(parent, 20);
        List<CatalogEntry> catalog = List.of(parent, incremental, backups.full(20), backups.full(30));

        assertThat(kept(new BackupRetentionPolicy(0, 0, 2, 0, 0), catalog)).containsExactly(parent, catalog.get(3));
    }

    @Test
    void shouldDeleteMergedArchivesOnlyAfterTheGracePeriod() {
        CatalogEntry full = backups.full(10);
        CatalogEntry first = backups.continuous(full, 20);
        CatalogEntry second = backups.continuous(first, 30);
        CatalogEntry merged = backups.incremental(full, 30).withMergeLevel(1);
        CatalogEntry soon = backups.continuous(merged, 40);
        CatalogEntry later = backups.after(MergePolicy.GRACE_PERIOD).continuous(soon, 50);

        assertThat(kept(ONE_DAY, List.of(full, first, second, merged, soon))).contains(first, second);
        assertThat(kept(ONE_DAY, List.of(full, first, second, merged, soon, later)))
                .containsExactly(full, merged, soon, later);
    }

    @Test
    void shouldKeepAnArchiveThatOnlyOneSideOfAForkHasMerged() {
        CatalogEntry full = backups.full(10);
        CatalogEntry shared = backups.continuous(full, 20);
        CatalogEntry merged = backups.incremental(full, 90).withMergeLevel(1);
        CatalogEntry afterRevert = backups.full(30);
        InMemoryCatalog catalog = new InMemoryCatalog();
        List.of(full, shared, merged, afterRevert).forEach(catalog::add);

        catalog.pruneMerged();

        assertThat(catalog.entries()).contains(shared);
    }

    @Test
    void shouldKeepEveryPossibleFinalBackupForExactlySevenDays() {
        CatalogEntry regular = backups.full(10);
        CatalogEntry incremental = withUnknownPurpose(backups.incremental(regular, 20));
        CatalogEntry certain = backups.full(30).asFinalBefore("9f2c");
        CatalogEntry possible = withUnknownPurpose(backups.full(40));
        List<CatalogEntry> catalog = List.of(regular, incremental, certain, possible);

        Map<String, String> reasons = RetentionEvaluator.finalBackups(catalog, backups.now());

        assertThat(reasons).containsOnlyKeys(certain.id(), possible.id());
        assertThat(reasons.get(certain.id())).doesNotContain("possibly");
        assertThat(reasons.get(possible.id())).contains("possibly");
        backups.after(Duration.ofDays(7));
        assertThat(RetentionEvaluator.finalBackups(catalog, backups.now().minusMillis(1)))
                .containsOnlyKeys(possible.id());
        assertThat(RetentionEvaluator.finalBackups(catalog, backups.now())).isEmpty();
    }

    @Test
    void shouldKeepARebuiltBackupAndAllOlderBackupsUntilNewerBackupsSatisfyEveryRule() {
        CatalogEntry older = backups.full(10);
        CatalogEntry rebuilt = withUnknownPurpose(backups.full(20));
        CatalogEntry newer = backups.full(30);
        CatalogEntry newest = backups.full(40);

        assertThat(kept(LAST_TWO, List.of(older, rebuilt, newer))).containsExactly(older, rebuilt, newer);
        assertThat(kept(LAST_TWO, List.of(older, rebuilt, newer, newest))).containsExactly(newer, newest);
    }

    @Test
    void shouldKeepTheWholeBranchAndNameTheCauseIfNoBackupIsKnownToBeGood() {
        CatalogEntry failed = backups.full(10).withDrill(FAILED_DRILL);
        CatalogEntry unverified = backups.full(20).withVerification(null);
        CatalogEntry rebuilt = withUnknownPurpose(backups.full(30));
        CatalogEntry dependent = backups.incremental(rebuilt, 40);

        assertThat(decide(LAST_ONE, List.of(failed, unverified))).allMatch(keptBecause("no backup of its branch"));
        assertThat(decide(LAST_ONE, List.of(failed, unverified, rebuilt, dependent)))
                .allMatch(keptBecause("catalog was rebuilt"));
    }

    @Test
    void shouldKeepButNotCountAnUnreadableBackupAndItsDescendants() {
        CatalogEntry expired = backups.full(5);
        CatalogEntry older = backups.full(10);
        CatalogEntry newer = backups.full(20);
        CatalogEntry unreadable = backups.full(30).withVerification(UNREADABLE);
        CatalogEntry child = backups.incremental(unreadable, 40);
        CatalogEntry grandchild = backups.incremental(child, 50);

        assertThat(kept(LAST_TWO, List.of(grandchild, child, unreadable, newer, older, expired)))
                .containsExactly(older, newer, unreadable, child, grandchild);
    }

    @Test
    void shouldGiveTheReasonForEachDecisionNewestFirst() {
        CatalogEntry expired = backups.full(5);
        CatalogEntry corrupt = backups.full(10).withVerification(CORRUPT);
        CatalogEntry parent = backups.full(20);
        CatalogEntry newest = backups.incremental(parent, 30);

        assertThat(decide(new BackupRetentionPolicy(1, 0, 1, 0, 0), List.of(expired, corrupt, parent, newest)))
                .extracting(RetentionDecision::reasons)
                .satisfiesExactly(
                        reasons -> assertThat(reasons).contains("last", "daily 2026-01-01"),
                        reasons ->
                                assertThat(reasons).singleElement().asString().contains(newest.id()),
                        reasons ->
                                assertThat(reasons).singleElement().asString().contains(CORRUPT.problem()),
                        reasons ->
                                assertThat(reasons).singleElement().asString().doesNotContain("corrupt"));
    }

    @Test
    void shouldAlsoApplyTheRulesToTheBackupsOfARevertedClusterThatIsRunning() {
        CatalogEntry expired = backups.full(10);
        CatalogEntry beforeRevert = backups.full(20);
        CatalogEntry reverted = backups.full(90);
        InMemoryCatalog catalog = new InMemoryCatalog();
        List.of(expired, beforeRevert, reverted).forEach(catalog::add);

        assertThat(catalog.kept(LAST_ONE, Optional.of(backups.full(30).end()), backups.now()))
                .containsExactly(reverted.id(), beforeRevert.id());
        assertThat(catalog.kept(
                        LAST_ONE, Optional.of(backups.from("two", 1).full(30).end()), backups.now()))
                .containsExactly(reverted.id());
    }

    private static CatalogEntry withUnknownPurpose(CatalogEntry entry) {
        return entry.rebuiltWith(Optional.empty());
    }

    private static Predicate<RetentionDecision> keptBecause(String cause) {
        return decision -> decision.kept() && decision.reasons().get(0).contains(cause);
    }

    private static List<RetentionDecision> decide(BackupRetentionPolicy policy, List<CatalogEntry> catalog) {
        return RetentionEvaluator.evaluate(
                catalog, catalog, BranchTree.of(catalog, List.of()).histories(), policy, Map.of());
    }

    /** Returns the backups that pruning keeps, oldest first. */
    private static List<CatalogEntry> kept(BackupRetentionPolicy policy, List<CatalogEntry> catalog) {
        return decide(policy, catalog).stream()
                .filter(RetentionDecision::kept)
                .map(RetentionDecision::entry)
                .sorted(CatalogEntry.BY_CREATION_TIME)
                .toList();
    }
}
