package io.raftkv.ctl.feature.backup.create;

import io.raftkv.ctl.service.repository.BackupRetentionPolicy;
import io.raftkv.ctl.service.repository.catalog.BackupChainLimit;
import io.raftkv.ctl.service.repository.catalog.ExtraFullBackupPolicy;
import io.raftkv.ctl.service.repository.catalog.MergePolicy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of continuous backup.
 *
 * @param extraFullBackups empty if the operator has chosen when full backups are created
 * @param retention empty if only the archives that merges have superseded are deleted
 * @param prunedClusters the clusters that the retention rules apply to, besides the followed cluster
 */
record FollowSettings(
        Duration interval,
        BackupChainLimit limit,
        Optional<ExtraFullBackupPolicy> extraFullBackups,
        Optional<BackupRetentionPolicy> retention,
        Set<String> prunedClusters) {
    private static final int GRACE_INTERVALS = 30;

    /** Returns how long superseded archives remain. A short interval shortens the period, which bounds their number. */
    Duration gracePeriod() {
        return Collections.min(List.of(MergePolicy.GRACE_PERIOD, interval.multipliedBy(GRACE_INTERVALS)));
    }
}
