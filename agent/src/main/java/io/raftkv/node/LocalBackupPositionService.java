package io.raftkv.node;

import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.node.cluster.NodeIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Implements {@link BackupPositionService} on a running node. */
record LocalBackupPositionService(
        NodeIdentity self,
        BackupService backups,
        BackupLogRetention retention,
        BackupLagMeter lag,
        LongSupplier appliedIndex)
        implements BackupPositionService {
    @Override
    public List<BackupPositionStatus> recent() {
        return retention.recentStatus();
    }

    @Override
    public BackupPositionsResponse current(Optional<Long> afterIndex) {
        backups.requireReady(ReadConsistency.LINEARIZABLE);
        long applied = appliedIndex.getAsLong();
        return new BackupPositionsResponse(
                self.clusterId(),
                self.epoch(),
                applied,
                afterIndex.flatMap(lag::after).map(Duration::toMillis).orElse(null),
                retention.status(),
                backups.currentPoint());
    }
}
