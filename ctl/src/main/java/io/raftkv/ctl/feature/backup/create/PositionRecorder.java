package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Records in the cluster how far a repository's backups have come, so that the nodes retain the WAL after that point.
 *
 * @param interval the interval of continuous backup, or zero
 * @param cluster the cluster's positions before this backup; empty if they are unknown, in which case none is recorded
 */
record PositionRecorder(
        UUID repository,
        String name,
        Duration interval,
        Optional<BackupPositionsResponse> cluster,
        Consumer<BackupPosition> sink) {

    Optional<BackupPosition> recorded() {
        return cluster.flatMap(state -> state.find(repository));
    }

    void after(CatalogEntry archived, long keepIndex) {
        BackupPosition position = new BackupPosition(
                repository,
                name,
                UUID.fromString(archived.clusterId()),
                archived.epoch(),
                archived.last().index(),
                archived.lastStampMillis(),
                keepIndex,
                interval.toMillis());
        if (cluster.isPresent() && !recorded().equals(Optional.of(position))) {
            sink.accept(position);
        }
    }

    /**
     * Records a position that claims no progress, but retains the WAL from now on. Otherwise, the nodes could delete
     * the entries after a full backup while it is still being uploaded.
     */
    void beforeFullBackup(Instant now) {
        cluster.ifPresent(state -> {
            Optional<BackupPosition> recorded = recorded().filter(position -> position.epoch() == state.epoch());
            sink.accept(new BackupPosition(
                    repository,
                    name,
                    state.clusterId(),
                    state.epoch(),
                    recorded.map(BackupPosition::index).orElse(0L),
                    recorded.map(BackupPosition::stampMs).orElse(now.toEpochMilli()),
                    state.appliedIndex(),
                    interval.toMillis()));
        });
    }
}
