package io.raftkv.ctl.repository;

import io.raftkv.backup.RestoreTarget;
import io.raftkv.check.Check;
import io.raftkv.ctl.output.HumanDuration;
import io.raftkv.ctl.repository.BackupChains.ReachablePoint;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/**
 * A backup with all the earlier ones that it continues. A restore to its end needs them all, and can stop at any point
 * in them.
 *
 * @param archives oldest first: one that stands alone, then each the continuation of the one before it
 */
public record BackupChain(List<CatalogueEntry> archives) {
    public BackupChain {
        archives = List.copyOf(archives);
        Check.argument(!archives.isEmpty(), "a backup chain must not be empty");
    }

    public CatalogueEntry first() {
        return archives.get(0);
    }

    public CatalogueEntry end() {
        return archives.get(archives.size() - 1);
    }

    public ReachablePoint firstPoint() {
        return new ReachablePoint(first().id(), first().snapshot().index(), first().snapshotStampMillis());
    }

    /** The first instant whose time is known: old entries of a catalogue lack that of the snapshot. */
    ReachablePoint firstTime() {
        return first().snapshotStampMillis() != null
                ? firstPoint()
                : new ReachablePoint(first().id(), first().last().index(), first().lastStampMillis());
    }

    public ReachablePoint lastPoint() {
        return new ReachablePoint(end().id(), end().last().index(), end().lastStampMillis());
    }

    /** Whether the state that is asked for is surely in it. */
    boolean covers(RestoreTarget target) {
        if (target instanceof RestoreTarget.AtIndex at) {
            return first().snapshot().index() <= at.wanted()
                    && at.wanted() <= end().last().index();
        }
        if (target instanceof RestoreTarget.AtTime at) {
            long wanted = at.wanted().toEpochMilli();
            return firstTime().stampMillis() <= wanted && wanted <= end().lastStampMillis();
        }
        return true;
    }

    /** Whether its end is asked for, and the catalogue knows the state there. */
    public boolean isWholly(RestoreTarget target) {
        long last = end().last().index();
        boolean atEnd = target instanceof RestoreTarget.AtIndex at
                ? at.wanted() == last
                : target instanceof RestoreTarget.Latest;
        return atEnd && end().knownAt() == last && archives.stream().noneMatch(CatalogueEntry::isPlainTar);
    }

    /** Whether entries of the same time as the target may have come after the end. */
    boolean endsAt(RestoreTarget target) {
        return target instanceof RestoreTarget.AtTime at && at.wanted().toEpochMilli() == end().lastStampMillis();
    }

    /** The first of its archives that was never read back successfully; a restore may still find it intact. */
    Optional<CatalogueEntry> unverified() {
        return archives.stream().filter(entry -> !entry.isVerified()).findFirst();
    }

    /** A problem that the last check of one of its archives found, though a restore may still be possible; in words. */
    public Optional<String> doubt() {
        return archives.stream().flatMap(entry -> entry.doubt().stream()).findFirst();
    }

    boolean has(String id) {
        return archives.stream().anyMatch(entry -> entry.id().equals(id));
    }

    /** Of all its archives together. */
    public long sizeBytes() {
        return archives.stream().mapToLong(CatalogueEntry::sizeBytes).sum();
    }

    /**
     * How long a chain may grow: a restore reads all of it, and one damaged archive makes all that follow useless.
     *
     * @param fullEvery how old the backup may be that stands alone at its beginning
     * @param fullAt instead: the first backup after this time of the day, in the zone, stands alone
     */
    public record ChainLimit(Duration fullEvery, Optional<LocalTime> fullAt, ZoneId zone) {
        /** Hourly backups of a week fit in. */
        public static final int LENGTH_MAX = 200;

        public static final Duration FULL_EVERY = Duration.ofDays(7);

        /** Timers are not exact: what is due within this time counts as due now. */
        private static final Duration JITTER = Duration.ofMinutes(10);

        public ChainLimit {
            Check.argument(
                    fullEvery.compareTo(Duration.ofMinutes(1)) >= 0,
                    "the full backup interval is less than one minute: %s",
                    fullEvery);
        }

        public ChainLimit(Duration fullEvery) {
            this(fullEvery, Optional.empty(), ZoneOffset.UTC);
        }

        public static ChainLimit fullAt(LocalTime time, ZoneId zone) {
            return new ChainLimit(FULL_EVERY, Optional.of(time), zone);
        }

        /** The last time that it was that time of the day. */
        private static Instant last(LocalTime time, ZoneId zone, Instant now) {
            LocalDate today = now.atZone(zone).toLocalDate();
            Instant due = today.atTime(time).atZone(zone).toInstant();
            return due.isAfter(now)
                    ? today.minusDays(1).atTime(time).atZone(zone).toInstant()
                    : due;
        }

        /** Why another backup must not continue it, in words. */
        Optional<String> reachedBy(BackupChain chain, Instant now) {
            if (chain.archives().size() >= LENGTH_MAX) {
                return Optional.of("the chain up to " + chain.end().id() + " has "
                        + chain.archives().size() + " backups, and a chain can have at most " + LENGTH_MAX);
            }
            Instant made = Instant.ofEpochMilli(chain.first().createdMillis());
            if (now.plus(JITTER).isBefore(made)) {
                return Optional.of("the last full backup, " + chain.first().id()
                        + ", is dated in the future, so its age is unknown");
            }
            if (fullAt.isPresent()) {
                return made.isBefore(last(fullAt.get(), zone, now).minus(JITTER))
                        ? Optional.of("a full backup is due each day at " + fullAt.get() + ", and the last one was "
                                + chain.first().id())
                        : Optional.empty();
            }
            Duration tenth = fullEvery.dividedBy(10);
            Instant due = made.plus(fullEvery).minus(tenth.compareTo(JITTER) < 0 ? tenth : JITTER);
            return now.isBefore(due)
                    ? Optional.empty()
                    : Optional.of("a full backup is due every " + HumanDuration.of(fullEvery)
                            + ", and the last one was " + chain.first().id());
        }
    }
}
