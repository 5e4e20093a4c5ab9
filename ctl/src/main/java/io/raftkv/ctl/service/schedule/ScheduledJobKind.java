package io.raftkv.ctl.service.schedule;

import io.raftkv.ctl.service.repository.monitoring.RepositoryIdentity;
import java.util.Optional;

/**
 * The kind of scheduled job. Each kind has its own units, so it can fail, be inspected and be disabled independently.
 */
public enum ScheduledJobKind {
    BACKUP("raftkv-backup-", "backup into "),
    /** Runs all the time, so it has no timer and cannot use cron. */
    CONTINUOUS("raftkv-follow-", "continuous backup into "),
    /** Runs after each backup and has no timer. With cron, it is part of the backup's line. */
    COPY("raftkv-copy-", "copy of backups from "),
    DRILL("raftkv-drill-", "test restore from ");

    final String unitPrefix;
    final String description;

    ScheduledJobKind(String unitPrefix, String description) {
        this.unitPrefix = unitPrefix;
        this.description = description;
    }

    /** Returns the schedule name contained in a file name, or empty if the file is not of this kind. */
    Optional<String> nameIn(String file, String suffix) {
        return file.startsWith(unitPrefix) && file.endsWith(suffix)
                ? Optional.of(file.substring(
                                unitPrefix.length(), Math.max(unitPrefix.length(), file.length() - suffix.length())))
                        .filter(RepositoryIdentity::isValidName)
                : Optional.empty();
    }
}
