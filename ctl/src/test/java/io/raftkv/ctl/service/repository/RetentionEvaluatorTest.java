package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CatalogEntryFixtures;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the retention decisions for random catalogs with an independent implementation of the rules. */
@Tag("seeded")
final class RetentionEvaluatorTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void shouldMatchReferenceRetentionModel() {
        Campaign.of("retention", 300, 20_000).forEachSeed(seed -> {
            Random random = new Random(seed);
            List<CatalogEntry> entries = randomCatalog(random);
            BackupRetentionPolicy policy = policy(random);
            Set<String> parentsInUse = entries.isEmpty() || random.nextBoolean()
                    ? Set.of("b-20200101T000000Z")
                    : Set.of(entries.get(random.nextInt(entries.size())).id());
            List<CatalogEntry> shuffled = new ArrayList<>(entries);
            Collections.shuffle(shuffled, random);

            Map<String, String> held = parentsInUse.stream().collect(Collectors.toMap(id -> id, id -> "held"));
            int missingShare = random.nextInt(2) * 15;
            List<CatalogEntry> present = entries.stream()
                    .filter(entry -> missingShare == 0 || random.nextInt(missingShare) > 0)
                    .toList();

            List<RetentionDecision> decisions = RetentionEvaluator.evaluate(
                    shuffled, present, BranchTree.of(shuffled, List.of()).histories(), policy, held);

            Set<String> kept = decisions.stream()
                    .filter(RetentionDecision::kept)
                    .map(decision -> decision.entry().id())
                    .collect(Collectors.toSet());
            assertThat(decisions).hasSameSizeAs(entries);
            assertThat(kept).isEqualTo(expected(entries, present, policy, parentsInUse));
            assertThat(decisions).allMatch(decision -> !decision.reasons().isEmpty());
        });
    }

    private static List<CatalogEntry> randomCatalog(Random random) {
        List<CatalogEntry> entries = new ArrayList<>();
        Instant at = START;
        int count = random.nextInt(60);
        int badShare = random.nextInt(4);
        for (int i = 0; i < count; i++) {
            at = at.plus(Duration.ofMinutes(1 + (long) Math.pow(10, random.nextDouble() * 4.5)));
            String cluster = random.nextInt(5) == 0 ? "two" : "one";
            List<CatalogEntry> sameCluster = entries.stream()
                    .filter(entry -> entry.clusterId().equals(cluster))
                    .toList();
            String parent = sameCluster.isEmpty() || random.nextBoolean()
                    ? null
                    : sameCluster
                            .get(sameCluster.size() - 1 - random.nextInt(Math.min(3, sameCluster.size())))
                            .id();
            entries.add(
                    CatalogEntryFixtures.of(BackupId.of(at, 1), at, cluster, parent, outcome(random, badShare, at)));
        }
        return entries;
    }

    private static BackupCheckResult outcome(Random random, int badShare, Instant at) {
        int drawn = random.nextInt(4);
        if (drawn >= badShare) {
            return BackupCheckResult.good(at.toEpochMilli(), VerificationLevel.CONTENTS);
        }
        return drawn == 0 ? null : BackupCheckResult.bad(at.toEpochMilli(), VerificationLevel.BYTES, "flipped");
    }

    private static BackupRetentionPolicy policy(Random random) {
        int[] counts = random.ints(5, 0, 6)
                .map(count -> random.nextBoolean() ? 0 : count)
                .toArray();
        boolean none = java.util.Arrays.stream(counts).sum() == 0;
        return new BackupRetentionPolicy(none ? 1 : counts[0], counts[1], counts[2], counts[3], counts[4]);
    }

    private static Set<String> expected(
            List<CatalogEntry> entries,
            List<CatalogEntry> present,
            BackupRetentionPolicy policy,
            Set<String> parentsInUse) {
        Set<String> kept = new HashSet<>();
        for (String cluster : List.of("one", "two")) {
            List<CatalogEntry> clusterEntries = present.stream()
                    .filter(entry -> entry.clusterId().equals(cluster))
                    .toList();
            List<CatalogEntry> verified = clusterEntries.stream()
                    .filter(entry -> isVerified(entry, clusterEntries))
                    .toList();
            if (verified.isEmpty()) {
                clusterEntries.forEach(entry -> kept.add(entry.id()));
                continue;
            }
            kept.add(verified.get(verified.size() - 1).id());
            List<CatalogEntry> usable = clusterEntries.stream()
                    .filter(entry -> isRestorable(entry, clusterEntries))
                    .toList();
            kept.addAll(newestOf(usable, CatalogEntry::createdMillis, policy.last()));
            kept.addAll(newestOf(usable, entry -> entry.createdMillis() / 3_600_000, policy.hourly()));
            kept.addAll(newestOf(usable, entry -> entry.createdMillis() / 86_400_000, policy.daily()));
            kept.addAll(newestOf(
                    usable,
                    entry -> date(entry)
                            .with(TemporalAdjusters.previousOrSame(java.time.DayOfWeek.MONDAY))
                            .toEpochDay(),
                    policy.weekly()));
            kept.addAll(newestOf(usable, entry -> date(entry).withDayOfMonth(1).toEpochDay(), policy.monthly()));
        }
        parentsInUse.stream()
                .filter(id -> entries.stream().anyMatch(entry -> entry.id().equals(id)))
                .forEach(kept::add);
        entries.stream()
                .filter(entry -> hasMissingArchive(entry, entries, present))
                .forEach(entry -> kept.add(entry.id()));
        boolean grew = true;
        while (grew) {
            grew = false;
            for (CatalogEntry entry : entries) {
                if (entry.parent() != null && kept.contains(entry.id())) {
                    grew |= kept.add(entry.parent());
                }
            }
        }
        return kept;
    }

    /** Returns whether the archive of the backup, or of any of its ancestors, is missing. */
    private static boolean hasMissingArchive(
            CatalogEntry entry, List<CatalogEntry> entries, List<CatalogEntry> present) {
        return !present.contains(entry)
                || entries.stream()
                        .anyMatch(
                                each -> each.id().equals(entry.parent()) && hasMissingArchive(each, entries, present));
    }

    private static boolean isVerified(CatalogEntry entry, List<CatalogEntry> clusterEntries) {
        return entry.verification() != null
                && entry.verification().good()
                && (entry.parent() == null
                        || clusterEntries.stream()
                                .anyMatch(
                                        each -> each.id().equals(entry.parent()) && isVerified(each, clusterEntries)));
    }

    private static boolean isRestorable(CatalogEntry entry, List<CatalogEntry> clusterEntries) {
        boolean good = entry.verification() == null || entry.verification().good();
        return good
                && (entry.parent() == null
                        || clusterEntries.stream()
                                .anyMatch(each ->
                                        each.id().equals(entry.parent()) && isRestorable(each, clusterEntries)));
    }

    private static LocalDate date(CatalogEntry entry) {
        return Instant.ofEpochMilli(entry.createdMillis())
                .atZone(ZoneOffset.UTC)
                .toLocalDate();
    }

    /** Returns the ID of the newest entry in each of the {@code count} most recent groups. */
    private static Set<String> newestOf(List<CatalogEntry> entries, Function<CatalogEntry, Long> group, int count) {
        return entries.stream().collect(Collectors.groupingBy(group)).entrySet().stream()
                .sorted((one, two) -> Long.compare(two.getKey(), one.getKey()))
                .limit(count)
                .map(each -> each.getValue().stream()
                        .max(Comparator.comparingLong(CatalogEntry::createdMillis))
                        .orElseThrow()
                        .id())
                .collect(Collectors.toSet());
    }

    /** If a backup cannot be restored, neither can its incremental backups, even if their own archives are intact. */
    @Test
    void shouldKeepAnOlderBackupWhenTheDrillOfAParentFailed() {
        CatalogEntry older = CatalogEntryFixtures.verified(START, null);
        CatalogEntry failed = CatalogEntryFixtures.verified(START.plusSeconds(60), null)
                .withDrill(
                        BackupCheckResult.bad(START.toEpochMilli(), VerificationLevel.RESTORED, "it has another hash"));
        CatalogEntry child = CatalogEntryFixtures.verified(START.plusSeconds(120), failed.id());
        List<CatalogEntry> entries = List.of(older, failed, child);

        List<RetentionDecision> decisions = RetentionEvaluator.evaluate(
                entries,
                entries,
                BranchTree.of(entries, List.of()).histories(),
                new BackupRetentionPolicy(1, 0, 0, 0, 0),
                Map.of());

        assertThat(decisions)
                .filteredOn(RetentionDecision::kept)
                .extracting(RetentionDecision::entry)
                .contains(older);
    }

    @Test
    void shouldRefuseAPolicyThatKeepsNothing() {
        assertThatThrownBy(() -> new BackupRetentionPolicy(0, 0, 0, 0, 0)).hasMessageContaining("delete everything");
        assertThatThrownBy(() -> new BackupRetentionPolicy(-1, 0, 5, 0, 0)).hasMessageContaining("negative");
    }
}
