package io.raftkv.ctl.feature.backup;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.ctl.service.repository.CatalogEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * Builds the positions that a backup job records in the cluster.
 *
 * @param interval the interval of continuous backup, or zero
 */
record PositionFactory(UUID repository, String name, Duration interval) {

    BackupPosition after(CatalogEntry archived, long keepIndex) {
        return new BackupPosition(
                repository,
                name,
                UUID.fromString(archived.clusterId()),
                archived.epoch(),
                archived.last().index(),
                archived.lastStampMillis(),
                keepIndex,
                interval.toMillis());
    }

    /**
     * Returns a position that claims no progress, but retains the WAL from now on. Otherwise, the nodes could delete
     * the entries after a full backup while it is still being uploaded.
     */
    BackupPosition beforeFullBackup(BackupPositionsResponse cluster, Instant now) {
        Optional<BackupPosition> recorded =
                cluster.find(repository).filter(position -> position.epoch() == cluster.epoch());
        return new BackupPosition(
                repository,
                name,
                cluster.clusterId(),
                cluster.epoch(),
                recorded.map(BackupPosition::index).orElse(0L),
                recorded.map(BackupPosition::stampMs).orElse(now.toEpochMilli()),
                cluster.appliedIndex(),
                interval.toMillis());
    }
}
