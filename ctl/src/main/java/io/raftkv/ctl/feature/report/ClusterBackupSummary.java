package io.raftkv.ctl.feature.report;

import io.raftkv.ctl.service.schedule.ScheduleCoverage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Summarizes this cluster's backups in one repository.
 *
 * @param option the command-line option that selects the repository, with a leading space; empty if none is needed
 * @param copy whether the repository only receives copies from another
 * @param lost the newest backup's ID, if that backup cannot be restored
 * @param maxAge the maximum acceptable age of the newest verified backup
 */
record ClusterBackupSummary(
        String name,
        String option,
        boolean copy,
        List<ReportedBackup> verified,
        Optional<String> lost,
        boolean lastRunFailed,
        Optional<Instant> goodDrill,
        Optional<Instant> failedDrill,
        ScheduleCoverage scheduled,
        Duration maxAge) {}
