package io.raftkv.ctl.feature.report;

import io.raftkv.ctl.service.schedule.ScheduledRuns;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * This cluster's part of a repository.
 *
 * @param option that names the repository in a command, with a blank before it; empty if none is needed
 * @param copy whether it only gets copies of another one
 * @param lost the id of the newest backup, if that cannot be restored
 * @param maxAge of the newest verified backup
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
        ScheduledRuns scheduled,
        Duration maxAge) {}
