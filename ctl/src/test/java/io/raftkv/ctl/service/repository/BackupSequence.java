package io.raftkv.ctl.service.repository;

import io.raftkv.command.Lineage;
import io.raftkv.command.LogPosition;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.MergePolicy;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import java.time.Duration;
import java.time.Instant;

/**
 * Creates the catalog entries of verified backups, one minute apart. Each backup's last write is as old as the backup, so
 * a backup with a lower index than an earlier backup of its epoch starts a fork.
 */
final class BackupSequence {
    static final BackupCheckResult CORRUPT = BackupCheckResult.bad(0, VerificationLevel.BYTES, "a flipped bit");
    static final BackupCheckResult UNREADABLE = BackupCheckResult.bad(0, VerificationLevel.UNREAD, "an I/O error");
    static final BackupCheckResult FAILED_DRILL = BackupCheckResult.bad(0, VerificationLevel.RESTORED, "another hash");

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private String clusterId = "one";
    private long epoch = 1;
    private Lineage lineage = Lineage.UNKNOWN;

    /** Returns the time of the last backup, unless the clock has advanced since. */
    Instant now() {
        return now;
    }

    BackupSequence after(Duration duration) {
        now = now.plus(duration);
        return this;
    }

    /** Selects the log that the following backups come from. */
    BackupSequence from(String newClusterId, long newEpoch) {
        clusterId = newClusterId;
        epoch = newEpoch;
        return this;
    }

    /** Omits the lineage from the following backups, as versions before 1.3.0 did. */
    BackupSequence withoutLineages() {
        lineage = null;
        return this;
    }

    CatalogEntry full(long index) {
        return full(index, index);
    }

    CatalogEntry full(long snapshotIndex, long lastIndex) {
        return next(null, snapshotIndex, lastIndex);
    }

    CatalogEntry incremental(CatalogEntry parent, long lastIndex) {
        return next(parent.id(), parent.last().index(), lastIndex);
    }

    CatalogEntry continuous(CatalogEntry parent, long lastIndex) {
        return incremental(parent, lastIndex).withMergeLevel(MergePolicy.FIRST_LEVEL);
    }

    private CatalogEntry next(String parent, long afterIndex, long lastIndex) {
        long millis = after(Duration.ofMinutes(1)).now.toEpochMilli();
        BackupId id = BackupId.of(now, 1);
        return new CatalogEntry(
                id.value(),
                id.archive(false),
                4,
                "0".repeat(64),
                null,
                parent,
                clusterId,
                epoch,
                new LogPosition(1, afterIndex),
                parent == null ? millis : null,
                new LogPosition(1, lastIndex),
                millis,
                7,
                "0".repeat(32),
                lastIndex,
                100,
                millis,
                "test",
                BackupCheckResult.good(millis, VerificationLevel.CONTENTS),
                null,
                null,
                null,
                null,
                lineage,
                null,
                null,
                null,
                null);
    }
}
