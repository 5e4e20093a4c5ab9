package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.cluster.BackupPositionsResponse;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.catalog.BackupChainLimit;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A request for an incremental backup, with the criteria that its parent must meet.
 *
 * @param positions empty if the backup must not depend on a leader
 */
record IncrementalRequest(
        String clusterId, long epoch, BackupChainLimit limit, Optional<BackupPositionClient> positions) {

    Optional<BackupPositionsResponse> readPositions(Consumer<CtlException> onFailure) {
        try {
            return positions.map(BackupPositionClient::read);
        } catch (CtlException e) {
            onFailure.accept(e);
            return Optional.empty();
        }
    }

    /** Returns the cluster's state, or only its epoch if {@link #readPositions} had no result. */
    HistoryPoint live(Optional<BackupPositionsResponse> cluster) {
        return cluster.map(BackupPositionsResponse::history)
                .orElseGet(() -> HistoryPoint.startOfEpoch(clusterId, epoch));
    }
}
