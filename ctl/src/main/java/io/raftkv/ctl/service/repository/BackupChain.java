package io.raftkv.ctl.service.repository;

import io.raftkv.backup.RestoreTarget;
import io.raftkv.util.Check;
import java.util.List;
import java.util.Optional;

/**
 * A backup with all the earlier ones that it continues. A restore to its end needs them all, and can stop at any point
 * in them.
 *
 * @param archives oldest first: one that stands alone, then each the continuation of the one before it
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

    public RecoveryPoint firstPoint() {
        return new RecoveryPoint(first().id(), first().snapshot().index(), first().snapshotStampMillis());
    }

    /** The first instant whose time is known: old entries of a catalogue lack that of the snapshot. */
    RecoveryPoint firstTimestampedPoint() {
        return first().snapshotStampMillis() != null
                ? firstPoint()
                : new RecoveryPoint(first().id(), first().last().index(), first().lastStampMillis());
    }

    public RecoveryPoint lastPoint() {
        return new RecoveryPoint(end().id(), end().last().index(), end().lastStampMillis());
    }

    /** Whether the state that is asked for is surely in it. */
    boolean covers(RestoreTarget target) {
        if (target instanceof RestoreTarget.AtIndex at) {
            return first().snapshot().index() <= at.wanted()
                    && at.wanted() <= end().last().index();
        }
        if (target instanceof RestoreTarget.AtTime at) {
            long wanted = at.wanted().toEpochMilli();
            return firstTimestampedPoint().stampMillis() <= wanted && wanted <= end().lastStampMillis();
        }
        return true;
    }

    /** Whether its end is asked for, and the catalogue knows the state there. */
    public boolean hasKnownEndState(RestoreTarget target) {
        long last = end().last().index();
        boolean atEnd = target instanceof RestoreTarget.AtIndex at
                ? at.wanted() == last
                : target instanceof RestoreTarget.Latest;
        return atEnd && end().effectiveStateIndex() == last && archives.stream().noneMatch(CatalogEntry::isPlainTar);
    }

    /** Whether entries of the same time as the target may have come after the end. */
    boolean endsAt(RestoreTarget target) {
        return target instanceof RestoreTarget.AtTime at && at.wanted().toEpochMilli() == end().lastStampMillis();
    }

    /** The first of its archives that was never read back successfully; a restore may still find it intact. */
    Optional<CatalogEntry> firstUnverified() {
        return archives.stream().filter(entry -> !entry.isVerified()).findFirst();
    }

    /** A problem that the last check of one of its archives found, though a restore may still be possible; in words. */
    public Optional<String> verificationWarning() {
        return archives.stream().flatMap(entry -> entry.checkFailure().stream()).findFirst();
    }

    boolean contains(String id) {
        return archives.stream().anyMatch(entry -> entry.id().equals(id));
    }

    /** Of all its archives together. */
    public long sizeBytes() {
        return archives.stream().mapToLong(CatalogEntry::sizeBytes).sum();
    }
}
