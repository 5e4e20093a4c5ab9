package io.raftkv.ctl.service.schedule;

import io.raftkv.ctl.service.repository.RepositoryIdentity;
import java.util.Optional;

/**
 * What is scheduled. Each has its own units, so that one can fail, be inspected and be disabled without the other.
 */
public enum ScheduledJobKind {
    BACKUP("raftkv-backup-", "backup into "),
    /** Has no time of its own, but follows each backup. For cron it is part of the same line. */
    COPY("raftkv-copy-", "copy of backups from "),
    DRILL("raftkv-drill-", "test restore from ");

    final String unitPrefix;
    final String description;

    ScheduledJobKind(String unitPrefix, String description) {
        this.unitPrefix = unitPrefix;
        this.description = description;
    }

    /** The name of the schedule that a file belongs to; empty if it is none of this kind. */
    Optional<String> nameIn(String file, String suffix) {
        return file.startsWith(unitPrefix) && file.endsWith(suffix)
                ? Optional.of(file.substring(
                                unitPrefix.length(), Math.max(unitPrefix.length(), file.length() - suffix.length())))
                        .filter(RepositoryIdentity::isValidName)
                : Optional.empty();
    }
}
