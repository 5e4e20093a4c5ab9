package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.catalog.BackupBranch;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.BackupHistory;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CatalogEntryFixtures;
import io.raftkv.ctl.service.repository.catalog.ChainSelection;
import io.raftkv.ctl.service.repository.catalog.PointNotCoveredException;
import io.raftkv.ctl.service.repository.catalog.RecoveryPoint;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests which chain of a full backup and its incremental backups a restore uses. The seeded tests generate backups,
 * some of them missing or corrupt, and compare the resolver with an exhaustive search.
 */
@Tag("seeded")
final class BackupChainResolverTest {
    /** The repository's name in error messages. */
    private static final String LOCATION = "here";

    private static final long START = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    private final List<GeneratedHistory> histories = new ArrayList<>();
    private List<CatalogEntry> entries;
    private BackupChainResolver chains;
    private final Map<String, List<CatalogEntry>> ancestries = new HashMap<>();

    /**
     * Generates one cluster's epochs, whose indexes overlap as they do after restores, and sometimes a second cluster.
     */
    private void generate(Random random) {
        histories.clear();
        ancestries.clear();
        long start = START;
        for (int epoch = 1; epoch <= 1 + random.nextInt(3); epoch++) {
            long first = histories.isEmpty()
                    ? 1
                    : 1
                            + random.nextInt(
                                    (int) histories.get(histories.size() - 1).lastIndex());
            histories.add(new GeneratedHistory("one", epoch, first, start, random));
            start = histories.get(histories.size() - 1).endMillis() + 10_000;
        }
        if (random.nextInt(4) == 0) {
            histories.add(new GeneratedHistory("two", 5, 1, START + 333_333, random));
        }
        entries = new ArrayList<>();
        histories.forEach(history -> entries.addAll(history.backups));
        entries.removeIf(entry -> random.nextInt(10) == 0);
        Collections.shuffle(entries, random);
        List<BackupBranch> branches = newestFirst(entries).stream()
                .map(history -> new BackupBranch(history.backups))
                .toList();
        chains = BackupChainResolver.of(entries, new BackupHistory(branches));
    }

    private Optional<CatalogEntry> entry(String id) {
        return entries.stream().filter(each -> each.id().equals(id)).findFirst();
    }

    /** Returns the chain from the full backup to the entry, or an empty list if any link is missing or corrupt. */
    private List<CatalogEntry> ancestry(CatalogEntry entry) {
        List<CatalogEntry> known = ancestries.get(entry.id());
        if (known == null) {
            known = computeAncestry(entry);
            ancestries.put(entry.id(), known);
        }
        return known;
    }

    private List<CatalogEntry> computeAncestry(CatalogEntry entry) {
        if (entry.verification() != null) {
            return List.of();
        }
        if (entry.parent() == null) {
            return List.of(entry);
        }
        List<CatalogEntry> before = entry(entry.parent())
                .filter(parent -> parent.last().equals(entry.snapshot()))
                .map(this::ancestry)
                .orElse(List.of());
        List<CatalogEntry> all = new ArrayList<>(before);
        all.add(entry);
        return before.isEmpty() ? List.of() : all;
    }

    /** Returns the index at which a restore of this backup stops, or empty if its chain does not cover the target. */
    private OptionalLong restoredIndex(CatalogEntry end, RestoreTarget target) {
        List<CatalogEntry> all = ancestry(end);
        if (all.isEmpty()) {
            return OptionalLong.empty();
        }
        long from = all.get(0).snapshot().index();
        long to = end.last().index();
        if (target instanceof RestoreTarget.AtIndex at) {
            return from <= at.wanted() && at.wanted() <= to ? OptionalLong.of(at.wanted()) : OptionalLong.empty();
        }
        long wanted = ((RestoreTarget.AtTime) target).wanted().toEpochMilli();
        Long begins = all.get(0).snapshotStampMillis();
        long known = begins == null ? all.get(0).lastStampMillis() : begins;
        if (wanted < known || wanted > end.lastStampMillis()) {
            return OptionalLong.empty();
        }
        GeneratedHistory history = historyOf(end);
        long reached = from;
        while (reached < to && history.stampOf(reached + 1) <= wanted) {
            reached++;
        }
        return OptionalLong.of(reached);
    }

    private GeneratedHistory historyOf(CatalogEntry entry) {
        return histories.stream()
                .filter(each -> each.cluster.equals(entry.clusterId()) && each.epoch == entry.epoch())
                .findFirst()
                .orElseThrow();
    }

    private List<GeneratedHistory> newestFirst(List<CatalogEntry> candidates) {
        List<GeneratedHistory> order = new ArrayList<>(new HashSet<>(candidates.stream()
                .filter(entry -> !ancestry(entry).isEmpty())
                .map(this::historyOf)
                .toList()));
        order.sort(Comparator.comparingLong(history -> -candidates.stream()
                .filter(entry -> historyOf(entry) == history && !ancestry(entry).isEmpty())
                .mapToLong(CatalogEntry::createdMillis)
                .max()
                .orElseThrow()));
        return order;
    }

    private void assertMatchesExhaustiveSearch(
            List<CatalogEntry> candidates, RestoreTarget target, java.util.function.Supplier<ChainSelection> resolve) {
        List<CatalogEntry> covering = candidates.stream()
                .filter(each -> restoredIndex(each, target).isPresent())
                .toList();
        if (covering.isEmpty()) {
            assertThatThrownBy(resolve::get).isInstanceOfSatisfying(PointNotCoveredException.class, refused -> {
                assertThat(refused.exitCode()).isEqualTo(ExitCode.NOT_COVERED);
                assertReportsNearestPoints(candidates, target, refused);
            });
            return;
        }
        ChainSelection chainSelection = resolve.get();
        CatalogEntry end = chainSelection.chain().end();
        assertThat(chainSelection.chain().archives()).isEqualTo(ancestry(end));
        GeneratedHistory newest = newestFirst(candidates).stream()
                .filter(history -> covering.stream().anyMatch(each -> historyOf(each) == history))
                .findFirst()
                .orElseThrow();
        assertThat(historyOf(end)).as("history of %s", end).isSameAs(newest);
        Set<GeneratedHistory> others =
                new HashSet<>(covering.stream().map(this::historyOf).toList());
        assertThat(chainSelection.others()).hasSize(others.size() - 1);
        List<CatalogEntry> same =
                covering.stream().filter(each -> historyOf(each) == newest).toList();
        long furthest = same.stream()
                .mapToLong(each -> restoredIndex(each, target).orElseThrow())
                .max()
                .orElseThrow();
        assertThat(restoredIndex(end, target)).as("by %s", end).hasValue(furthest);
        assertThat(chainSelection.chain().archives().stream()
                        .filter(each -> restoredIndex(each, target).equals(OptionalLong.of(furthest))))
                .as("no archive that is not needed")
                .hasSizeLessThanOrEqualTo(
                        target instanceof RestoreTarget.AtTime
                                ? chainSelection.chain().archives().size()
                                : 1);
    }

    private void assertReportsNearestPoints(
            List<CatalogEntry> candidates, RestoreTarget target, PointNotCoveredException refused) {
        boolean time = target instanceof RestoreTarget.AtTime;
        long wanted = time
                ? ((RestoreTarget.AtTime) target).wanted().toEpochMilli()
                : ((RestoreTarget.AtIndex) target).wanted();
        ToLongFunction<RecoveryPoint> measure = time ? RecoveryPoint::stampMillis : RecoveryPoint::index;
        OptionalLong before = OptionalLong.empty();
        OptionalLong after = OptionalLong.empty();
        for (GeneratedHistory history : newestFirst(candidates)) {
            TreeSet<Long> known = new TreeSet<>();
            for (CatalogEntry end : candidates) {
                List<CatalogEntry> all = historyOf(end) == history ? ancestry(end) : List.of();
                if (!all.isEmpty() && time) {
                    known.add(end.lastStampMillis());
                    known.add(
                            all.get(0).snapshotStampMillis() == null
                                    ? all.get(0).lastStampMillis()
                                    : all.get(0).snapshotStampMillis());
                } else if (!all.isEmpty()) {
                    known.add(end.last().index());
                    known.add(all.get(0).snapshot().index());
                }
            }
            Long lower = known.lower(wanted);
            Long higher = known.higher(wanted);
            if (lower != null && (before.isEmpty() || time && lower > before.getAsLong())) {
                before = OptionalLong.of(lower);
            }
            if (higher != null && (after.isEmpty() || time && higher < after.getAsLong())) {
                after = OptionalLong.of(higher);
            }
        }
        assertThat(refused.before().map(measure::applyAsLong))
                .isEqualTo(before.isPresent() ? Optional.of(before.getAsLong()) : Optional.empty());
        assertThat(refused.after().map(measure::applyAsLong))
                .isEqualTo(after.isPresent() ? Optional.of(after.getAsLong()) : Optional.empty());
    }

    private RestoreTarget target(Random random) {
        GeneratedHistory history = histories.get(random.nextInt(histories.size()));
        long index = Math.max(0, history.firstIndex - 3 + random.nextInt(history.stamps.size() + 6));
        if (random.nextBoolean()) {
            return new RestoreTarget.AtIndex(index);
        }
        long near = Math.min(history.lastIndex(), Math.max(history.firstIndex, index));
        long stamp = history.stampOf(near) + (random.nextBoolean() ? 0 : random.nextInt(3000) - 1500);
        return new RestoreTarget.AtTime(Instant.ofEpochMilli(stamp));
    }

    @Test
    void shouldChooseSameChainAsExhaustiveSearch() {
        Campaign.of("chains of backups", 250, 50_000).forEachSeed(seed -> {
            Random random = new Random(seed);
            generate(random);
            for (int i = 0; i < 10; i++) {
                RestoreTarget target = target(random);
                assertMatchesExhaustiveSearch(entries, target, () -> chains.choose(target, LOCATION));
                if (!entries.isEmpty()) {
                    CatalogEntry named = entries.get(random.nextInt(entries.size()));
                    List<CatalogEntry> related = entries.stream()
                            .filter(each -> ancestry(each).contains(named)
                                    || ancestry(named).contains(each))
                            .toList();
                    assertMatchesExhaustiveSearch(
                            related, target, () -> chains.chooseWith(named.id(), target, LOCATION));
                }
            }
        });
    }

    @Test
    void shouldIdentifyRestorableChainsAndExplainBrokenOnes() {
        Campaign.of("whole and broken chains", 300, 20_000).forEachSeed(seed -> {
            generate(new Random(seed));
            for (CatalogEntry each : entries) {
                assertThat(chains.chain(each.id()).map(BackupChain::archives).orElse(List.of()))
                        .isEqualTo(ancestry(each));
                assertThat(chains.problem(each.id()).isPresent())
                        .isEqualTo(ancestry(each).isEmpty());
            }
            Optional<CatalogEntry> newest = entries.stream()
                    .filter(each -> !ancestry(each).isEmpty())
                    .max(Comparator.comparingLong(CatalogEntry::createdMillis).thenComparing(CatalogEntry::backupId));
            assertThat(chains.newest().map(BackupChain::end)).isEqualTo(newest);
        });
    }

    /** One backup's node had a clock that was a day ahead, which must not make that backup the newest for a day. */
    @Test
    void shouldTreatChainWithHighestIndexAsNewest() {
        CatalogEntry ahead =
                CatalogEntryFixtures.reaching(20, Instant.ofEpochMilli(START).plus(Duration.ofDays(1)));
        CatalogEntry newest = CatalogEntryFixtures.reaching(30, Instant.ofEpochMilli(START));
        List<CatalogEntry> both = List.of(newest, ahead);

        assertThat(BackupChainResolver.of(both).newest().map(BackupChain::end)).contains(newest);
        assertThat(RetentionEvaluator.evaluate(
                        both,
                        both,
                        BranchTree.of(both, List.of()).histories(),
                        new BackupRetentionPolicy(1, 0, 0, 0, 0),
                        Map.of()))
                .filteredOn(RetentionDecision::kept)
                .extracting(RetentionDecision::entry)
                .containsExactly(newest);
    }

    /** The only backup covers the indexes 10 to 20, which were written 900 and 1,000 ms after the Unix epoch. */
    @Test
    void shouldReportNearestRestorePointsAsIndexAndTime() {
        CatalogEntry only = CatalogEntryFixtures.verified(Instant.ofEpochMilli(START), null);
        BackupChainResolver one = BackupChainResolver.of(List.of(only));

        assertThatThrownBy(() -> one.choose(new RestoreTarget.AtIndex(21), "/backup"))
                .hasMessage(
                        "no backup in /backup covers index 21; nearest earlier point: index 20, 1970-01-01T00:00:01Z ("
                                + only.id() + "); nearest later point: none");
        assertThatThrownBy(() -> one.choose(new RestoreTarget.AtTime(Instant.ofEpochMilli(899)), "/backup"))
                .hasMessageContaining("earlier point: none; nearest later point: index 10, 1970-01-01T00:00:00.900Z");
        assertThatThrownBy(() -> one.choose(new RestoreTarget.AtIndex(4_294_967_305L), "/backup"))
                .isInstanceOfSatisfying(
                        CtlException.class,
                        refused -> assertThat(refused.remedy().orElseThrow())
                                .contains("4294967305 is a key's revision", "--to-time"));
        assertThatThrownBy(() -> BackupChainResolver.of(List.of()).choose(RestoreTarget.LATEST, "/backup"))
                .hasMessageContaining("no backup in /backup covers the end");
    }

    /** A backup with a future timestamp must not hide the backups that were created after it. */
    @Test
    void shouldSelectNewestEntryByIndexInsteadOfTimestamp() {
        CatalogEntry future = CatalogEntryFixtures.reaching(20, Instant.parse("2030-01-01T00:00:00Z"));
        CatalogEntry later = CatalogEntryFixtures.reaching(30, Instant.ofEpochMilli(START));

        assertThat(CatalogEntry.newest(List.of(later, future))).contains(later);
    }
}
