package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.backup.RestoreTarget;
import io.raftkv.backup.TimeCoverage;
import io.raftkv.command.LogPosition;
import io.raftkv.util.Check;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A full backup and the incremental backups that follow it. A restore to the end of the chain needs all of them, and a
 * restore can also stop at any earlier point.
 *
 * @param archives the backups, oldest first; the first is a full backup, and each is the parent of the next
 */
public record BackupChain(List<CatalogEntry> archives) {
    public BackupChain {
        archives = List.copyOf(archives);
        Check.argument(!archives.isEmpty(), "a backup chain must not be empty");
    }

    public CatalogEntry first() {
        return archives.get(0);
    }

    public CatalogEntry end() {
        return archives.get(archives.size() - 1);
    }

    public List<CatalogEntry> incrementals() {
        return archives.subList(1, archives.size());
    }

    /** Returns the ID of this chain's full backup or, if that is an extra full backup, of the last regular one. */
    public BackupId regularFullBackup() {
        return new BackupId(Objects.requireNonNullElse(first().extraAfter(), first().id()));
    }

    /** Returns the number of log entries that a restore of the whole chain replays. */
    public long logEntries() {
        return end().last().index() - first().snapshot().index();
    }

    /** Returns this chain with one more incremental backup. */
    public BackupChain plus(CatalogEntry child) {
        return new BackupChain(
                Stream.concat(archives.stream(), Stream.of(child)).toList());
    }

    /** Returns whether the other chain starts later in the same log than this chain ends. */
    public boolean leavesGapBefore(BackupChain next) {
        return end().sharesLogWith(next.first())
                && end().last().index() < next.first().snapshot().index();
    }

    public RecoveryPoint firstPoint() {
        return new RecoveryPoint(
                first().id(),
                first().snapshot().index(),
                first().snapshotStampMillis() == null ? null : period().fromMillis());
    }

    /** Returns the earliest point with a known timestamp. Old catalog entries lack the snapshot's timestamp. */
    RecoveryPoint firstTimestampedPoint() {
        LogPosition start = first().snapshotStampMillis() != null ? first().snapshot() : first().last();
        return new RecoveryPoint(first().id(), start.index(), period().fromMillis());
    }

    /**
     * Returns the period that the chain's own clock readings cover. {@link ClockFaults} compares them with other
     * clocks.
     */
    public TimeCoverage period() {
        TimeCoverage period = TimeCoverage.of(
                Objects.requireNonNullElse(first().snapshotStampMillis(), first().lastStampMillis()),
                first().effectiveTimes());
        for (CatalogEntry next : incrementals()) {
            period = period.plus(next.effectiveTimes());
        }
        return period;
    }

    /** Returns the chain's last entry, and the latest time at which that entry is known to have been the last. */
    public RecoveryPoint lastPoint() {
        TimeCoverage period = period();
        return new RecoveryPoint(
                end().id(),
                end().last().index(),
                period.fault().isEmpty() ? period.toMillis() : end().lastStampMillis());
    }

    /** Returns whether the chain is guaranteed to contain the target state. */
    boolean covers(RestoreTarget target) {
        if (target instanceof RestoreTarget.AtIndex at) {
            return first().snapshot().index() <= at.wanted()
                    && at.wanted() <= end().last().index();
        }
        if (target instanceof RestoreTarget.AtTime at) {
            return period().contains(at.wanted());
        }
        return true;
    }

    /** Returns whether the target is the end of the chain and the catalog records the state at that point. */
    public boolean hasKnownEndState(RestoreTarget target) {
        long last = end().last().index();
        boolean atEnd = target instanceof RestoreTarget.AtIndex at
                ? at.wanted() == last
                : target instanceof RestoreTarget.Latest;
        return atEnd && end().effectiveStateIndex() == last && archives.stream().noneMatch(CatalogEntry::isPlainTar);
    }

    /** Returns whether more entries with the target's timestamp may follow the end of the chain. */
    boolean endsAt(RestoreTarget target) {
        return target instanceof RestoreTarget.AtTime at
                && at.wanted().toEpochMilli()
                        >= Objects.requireNonNullElse(end().effectiveTimes().latestStampMillis(), 0L);
    }

    /** Returns the first archive that has never been verified successfully. It may still be intact. */
    public Optional<CatalogEntry> firstUnverified() {
        return archives.stream().filter(entry -> !entry.isVerified()).findFirst();
    }

    /**
     * Describes a problem found by the last verification of any archive in the chain. A restore may still be possible.
     */
    public Optional<String> verificationWarning() {
        return archives.stream().flatMap(entry -> entry.checkFailure().stream()).findFirst();
    }

    public boolean contains(String id) {
        return archives.stream().anyMatch(entry -> entry.id().equals(id));
    }

    /** Returns the total size of all archives. */
    public long sizeBytes() {
        return archives.stream().mapToLong(CatalogEntry::sizeBytes).sum();
    }
}
