package io.raftkv.ctl.feature.backup;

import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.service.repository.BackupChainLimit;
import java.util.Optional;

/**
 * A request for an incremental backup, with the criteria that its parent must meet.
 *
 * @param positions empty if the backup must not depend on a leader
 */
record IncrementalRequest(
        String clusterId, long epoch, BackupChainLimit limit, Optional<BackupPositionClient> positions) {}
