package io.raftkv.ctl.feature.restore.point;

import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.RestorePoint;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Summarizes the state that the archives restore, so that archives replaced at the same paths are detected.
 *
 * @param stateHash the hash of the last recorded state up to the restore point, to which {@code keyCount} also refers
 * @param logEntries the number of entries between that state and the restore point
 */
public record RestorePointSummary(
        String clusterId,
        long term,
        long index,
        long stampMillis,
        String stateHash,
        long keyCount,
        long logEntries,
        List<String> warnings) {
    public RestorePointSummary {
        warnings = List.copyOf(warnings);
    }

    /** Creates a summary from a manifest. It equals the summary of the verified archive. */
    public static RestorePointSummary of(BackupManifest manifest, ArchivedStateSummary state) {
        return new RestorePointSummary(
                manifest.clusterId().toString(),
                manifest.last().term(),
                manifest.last().index(),
                manifest.lastStampMillis(),
                state.stateHash(),
                state.keyCount(),
                manifest.last().index() - state.index(),
                List.of());
    }

    /** Creates a summary from the catalog, for the end of a chain whose final state is recorded. */
    static RestorePointSummary of(BackupChain chain) {
        CatalogEntry end = chain.end();
        return new RestorePointSummary(
                end.clusterId(),
                end.last().term(),
                end.last().index(),
                chain.archives().stream()
                        .mapToLong(CatalogEntry::lastStampMillis)
                        .max()
                        .orElseThrow(),
                end.stateHash(),
                end.keyCount(),
                0,
                List.of());
    }

    public static RestorePointSummary of(RestorePoint point) {
        ArchivedStateSummary state = point.state().orElseGet(() -> ArchivedStateSummary.of(point.snapshot()));
        return new RestorePointSummary(
                point.clusterId().toString(),
                point.last().term(),
                point.last().index(),
                point.stampMillis(),
                state.stateHash(),
                state.keyCount(),
                point.last().index() - state.index(),
                point.warnings());
    }

    public String stamp() {
        return Instant.ofEpochMilli(stampMillis).toString();
    }

    /** Describes the writes that a restore to this point loses. */
    public String laterWrites(Instant now) {
        Duration age = Duration.ofSeconds(
                Duration.between(Instant.ofEpochMilli(stampMillis), now).toSeconds());
        return "everything written after " + stamp()
                + (age.isNegative() ? "" : ", " + HumanDuration.format(age) + " ago");
    }
}
