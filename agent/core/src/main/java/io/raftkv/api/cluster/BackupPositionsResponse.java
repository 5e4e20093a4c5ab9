package io.raftkv.api.cluster;

import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The response to {@code GET /admin/backup/position}.
 *
 * @param lagMs the age of the first change after the requested index, or 0 if there is none; {@code null} if no index
 *     was requested or this node's WAL does not contain it
 * @param history the node's current state
 */
public record BackupPositionsResponse(
        UUID clusterId,
        long epoch,
        long appliedIndex,
        Long lagMs,
        List<BackupPositionStatus> positions,
        HistoryPoint history) {

    public Optional<BackupPosition> find(UUID repository) {
        return positions.stream()
                .map(BackupPositionStatus::position)
                .filter(position -> position.repository().equals(repository))
                .findFirst();
    }
}
