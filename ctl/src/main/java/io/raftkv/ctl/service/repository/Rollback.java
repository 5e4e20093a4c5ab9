package io.raftkv.ctl.service.repository;

import io.raftkv.ctl.service.repository.catalog.BackupBranch;

/**
 * The record that the restore or recovery which started an epoch was rolled back. It only informs the operator's choice,
 * because the epoch's backups may hold writes that exist nowhere else.
 */
public record Rollback(String clusterId, long epoch, long atMillis) {
    boolean ended(BackupBranch branch) {
        return branch.epoch() == epoch && branch.tip().clusterId().equals(clusterId);
    }
}
