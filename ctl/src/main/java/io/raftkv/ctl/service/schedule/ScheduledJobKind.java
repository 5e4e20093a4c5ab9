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

    final String unit;
    final String words;

    ScheduledJobKind(String unit, String words) {
        this.unit = unit;
        this.words = words;
    }

    /** The name of the schedule that a file belongs to; empty if it is none of this kind. */
    Optional<String> nameIn(String file, String ending) {
        return file.startsWith(unit) && file.endsWith(ending)
                ? Optional.of(file.substring(unit.length(), Math.max(unit.length(), file.length() - ending.length())))
                        .filter(RepositoryIdentity::isName)
                : Optional.empty();
    }
}
