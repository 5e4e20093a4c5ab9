package io.raftkv.ctl.feature.restore;

import io.raftkv.backup.ArchivedState;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.RestorePoint;
import io.raftkv.ctl.service.repository.BackupChain;
import io.raftkv.ctl.service.repository.CatalogEntry;
import java.time.Instant;
import java.util.List;

/**
 * What the archives bring back: tells them from others that were put at their paths since.
 *
 * @param stateHash of the last state before the point that the archives know, like {@code keyCount}
 * @param logEntries between that state and the point
 */
record RestorePointSummary(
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

    /** What a manifest says, the same as of the archive once that was verified. */
    public static RestorePointSummary of(BackupManifest manifest, ArchivedState state) {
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

    /** The end of a chain whose last state is known, as its catalogue says. */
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
        ArchivedState state = point.state().orElseGet(() -> ArchivedState.of(point.snapshot()));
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
}
