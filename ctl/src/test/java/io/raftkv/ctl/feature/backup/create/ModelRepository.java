package io.raftkv.ctl.feature.backup.create;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.ArchiveTimes;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.command.LogPosition;
import io.raftkv.ctl.service.repository.InMemoryCatalog;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The backups of simulated clusters, and the true time, which is also the backup machine's time. */
final class ModelRepository {
    final InMemoryCatalog catalog = new InMemoryCatalog();

    private final Map<String, ModelEntry> endsById = new HashMap<>();
    private Instant now = Instant.parse("2026-03-01T00:00:00Z");

    Instant now() {
        return now;
    }

    /** Advances the time, so that no two events share a timestamp or a backup ID. */
    long tick() {
        advance(Duration.ofSeconds(2));
        return now.toEpochMilli();
    }

    void advance(Duration duration) {
        now = now.plus(duration);
    }

    /** The parent and the merge level may be {@code null}. */
    CatalogEntry store(ModelEntry end, CatalogEntry parent, Integer mergeLevel, long skewMillis) {
        return store(end, parent, mergeLevel, skewMillis, UnaryOperator.identity());
    }

    CatalogEntry store(
            ModelEntry end,
            CatalogEntry parent,
            Integer mergeLevel,
            long skewMillis,
            UnaryOperator<CatalogEntry> purpose) {
        return store(
                end,
                parent,
                mergeLevel,
                skewMillis,
                purpose,
                parent == null ? end.point.position() : parent.last(),
                "model");
    }

    /** Stores an offline backup of a member whose log continues the snapshot. */
    CatalogEntry storeOffline(ModelEntry snapshot, ModelEntry end, long skewMillis) {
        return store(
                end,
                null,
                null,
                skewMillis,
                UnaryOperator.identity(),
                snapshot.point.position(),
                BackupManifest.CREATED_OFFLINE);
    }

    private CatalogEntry store(
            ModelEntry end,
            CatalogEntry parent,
            Integer mergeLevel,
            long skewMillis,
            UnaryOperator<CatalogEntry> purpose,
            LogPosition follows,
            String createdBy) {
        long millis = tick();
        String id = "b-" + now.toString().replace("-", "").replace(":", "");
        HistoryPoint point = end.point;

        CatalogEntry entry = new CatalogEntry(
                id,
                id + ".tar.gz",
                1,
                "0".repeat(64),
                null,
                parent == null ? null : parent.id(),
                ModelEntry.CLUSTER,
                point.epoch(),
                follows,
                parent == null ? point.stampMillis() : null,
                point.position(),
                point.stampMillis(),
                1,
                point.stateHash(),
                end.index(),
                1,
                millis,
                createdBy,
                BackupCheckResult.good(millis, VerificationLevel.CONTENTS),
                null,
                null,
                mergeLevel,
                null,
                point.lineage(),
                times(entriesAfter(follows, end), millis + skewMillis).existingAt(millis),
                null,
                null,
                null);
        endsById.put(id, end);
        CatalogEntry stored = purpose.apply(entry);
        catalog.add(stored);
        return stored;
    }

    /** Replays a chain up to the target, and fails if its archives are from different logs. */
    ModelEntry restore(BackupChain chain, RestoreTarget target) {
        ModelEntry state = endOf(chain.first());
        for (CatalogEntry archive : chain.archives()) {
            // Only the first incremental backup after a cheaper base overlaps its predecessor.
            LogPosition after =
                    Collections.max(List.of(archive.snapshot(), chain.first().last()));
            for (ModelEntry entry : entriesAfter(after, endOf(archive))) {
                assertThat(entry.previous)
                        .as("the entry that %s continues", archive.id())
                        .isSameAs(state);
                if (target.isPassedBy(entry.index(), entry.stampMillis)) {
                    return state;
                }
                state = entry;
            }
        }
        return state;
    }

    ModelEntry endOf(CatalogEntry backup) {
        return endsById.get(backup.id());
    }

    boolean hasBackupOf(ModelEntry entry) {

        return catalog.entries().stream()
                .anyMatch(backup -> endOf(backup) == entry
                        && BackupChainResolver.of(catalog.entries())
                                .chain(backup.id())
                                .isPresent());
    }

    private static List<ModelEntry> entriesAfter(LogPosition position, ModelEntry end) {
        return end.log()
                .takeWhile(entry -> entry.index() > position.index())
                .sorted(Comparator.comparingLong(ModelEntry::index))
                .toList();
    }

    private static ArchiveTimes times(List<ModelEntry> entries, long clockMillis) {
        LongSummaryStatistics stamps = new LongSummaryStatistics();
        long setback = 0;
        for (ModelEntry entry : entries) {
            stamps.accept(entry.stampMillis);
            setback = Math.max(setback, stamps.getMax() - entry.stampMillis);
        }
        return entries.isEmpty()
                ? new ArchiveTimes(null, null, 0, clockMillis, clockMillis)
                : new ArchiveTimes(stamps.getMin(), stamps.getMax(), setback, clockMillis, clockMillis);
    }
}
