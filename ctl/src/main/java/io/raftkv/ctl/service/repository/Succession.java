package io.raftkv.ctl.service.repository;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.service.repository.catalog.BackupBranch;
import java.util.Objects;

/**
 * The record that one history has replaced a branch, through a completed restore or an operator's confirmation.
 *
 * @param predecessor the end of the branch at that time
 * @param lastBackupMillis the creation time of the branch's last backup at that time
 */
public record Succession(HistoryPoint predecessor, long lastBackupMillis, Successor successor) {

    public Succession {
        Objects.requireNonNull(predecessor, "predecessor");
        Objects.requireNonNull(successor, "successor");
    }

    static Succession of(BackupBranch replaced, Successor successor) {
        return new Succession(replaced.tip().end(), replaced.lastCreatedMillis(), successor);
    }

    boolean mentionsEpochOf(HistoryPoint point) {
        HistoryPoint start = HistoryPoint.startOfEpoch(point.clusterId(), point.epoch());
        return start.leadsTo(predecessor) || successor.includes(start);
    }

    /**
     * Returns whether this record applies to the branch. A later backup cancels it, because the branch is still
     * running.
     */
    boolean retires(BackupBranch branch) {
        return branch.tip().end().leadsTo(predecessor) && branch.lastCreatedMillis() <= lastBackupMillis;
    }
}
