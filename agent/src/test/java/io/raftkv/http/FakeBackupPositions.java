package io.raftkv.http;

import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.node.BackupPositionService;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Reports the recorded positions as up to date. */
record FakeBackupPositions(FakeRecords records) implements BackupPositionService {
    @Override
    public List<BackupPositionStatus> recent() {
        return records.list(BackupPosition.RECORD_PREFIX).values().stream()
                .map(record -> new BackupPositionStatus(
                        record.as(BackupPosition.class).orElseThrow().value(), 0, true, false))
                .toList();
    }

    @Override
    public BackupPositionsResponse current(Optional<Long> afterIndex) {
        return new BackupPositionsResponse(
                new UUID(0, 1),
                1,
                7,
                afterIndex.map(index -> 0L).orElse(null),
                recent(),
                HistoryPoint.startOfEpoch(new UUID(0, 1).toString(), 1));
    }
}
