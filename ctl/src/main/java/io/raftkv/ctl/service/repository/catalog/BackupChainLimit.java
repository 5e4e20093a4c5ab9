package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.util.Check;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * Limits the length of a backup chain, because a restore reads the whole chain and one corrupt archive invalidates all
 * later archives.
 *
 * @param fullEvery the maximum age of the last regular full backup
 * @param fullAt an alternative to the age limit: the first backup after this time of day in {@code zone} is a full
 *     backup
 */
public record BackupChainLimit(Duration fullEvery, Optional<LocalTime> fullAt, ZoneId zone) {
    /** Large enough for a week of hourly backups. */
    public static final int LENGTH_MAX = 200;

    public static final Duration DEFAULT_FULL_INTERVAL = Duration.ofDays(7);

    /** Allows for timer inaccuracy: a full backup that is due within this time is treated as due. */
    private static final Duration JITTER = Duration.ofMinutes(10);

    public BackupChainLimit {
        Check.argument(
                fullEvery.compareTo(Duration.ofMinutes(1)) >= 0,
                "the full backup interval is less than one minute: %s",
                fullEvery);
    }

    public BackupChainLimit(Duration fullEvery) {
        this(fullEvery, Optional.empty(), ZoneOffset.UTC);
    }

    public static BackupChainLimit fullAt(LocalTime time, ZoneId zone) {
        return new BackupChainLimit(DEFAULT_FULL_INTERVAL, Optional.of(time), zone);
    }

    /** Returns the most recent occurrence of the time of day. */
    private static Instant lastOccurrence(LocalTime time, ZoneId zone, Instant now) {
        LocalDate today = now.atZone(zone).toLocalDate();
        Instant due = today.atTime(time).atZone(zone).toInstant();
        return due.isAfter(now) ? today.minusDays(1).atTime(time).atZone(zone).toInstant() : due;
    }

    /** Returns the reason that the chain must not be extended, if any. */
    public Optional<String> fullBackupReason(BackupChain chain, Instant now) {
        if (chain.archives().size() >= LENGTH_MAX) {
            return Optional.of("the chain up to " + chain.end().id() + " has "
                    + chain.archives().size() + " backups, and a chain can have at most " + LENGTH_MAX);
        }
        BackupId regular = chain.regularFullBackup();
        Instant created = regular.startedAt();
        if (now.plus(JITTER).isBefore(created)) {
            return Optional.of("the last full backup, " + regular + ", is dated in the future, so its age is unknown");
        }
        if (ClockFaults.hasRecovered(chain)) {
            return Optional.of(
                    "a clock was wrong, so the chain of " + chain.first().id() + " can no longer be restored by time");
        }
        if (fullAt.isPresent()) {
            return created.isBefore(lastOccurrence(fullAt.get(), zone, now).minus(JITTER))
                    ? Optional.of(
                            "a full backup is due each day at " + fullAt.get() + ", and the last one was " + regular)
                    : Optional.empty();
        }
        Duration tenth = fullEvery.dividedBy(10);
        Instant due = created.plus(fullEvery).minus(tenth.compareTo(JITTER) < 0 ? tenth : JITTER);
        return now.isBefore(due)
                ? Optional.empty()
                : Optional.of("a full backup is due every " + HumanDuration.format(fullEvery)
                        + ", and the last one was " + regular);
    }
}
