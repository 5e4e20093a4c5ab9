package io.raftkv.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The period in which a backup chain can be restored by time. The period ends before the first archive whose clock
 * readings contradict each other or earlier readings, because the readings do not show which clock was right.
 *
 * @param toMillis inclusive; less than {@code fromMillis} if the period is empty
 * @param snapshotStampMillis the snapshot's timestamp, which is after {@code fromMillis} if a clock was once ahead
 * @param fault the contradiction that ended the period
 */
public record TimeCoverage(long fromMillis, long toMillis, long snapshotStampMillis, Optional<String> fault) {
    /** Smaller differences between clocks only make a restore by time less precise. */
    public static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

    /** Returns whether a clock reading is later than another by more than the tolerance. */
    public static boolean isAhead(long millis, long otherMillis) {
        return millis - otherMillis > CLOCK_TOLERANCE.toMillis();
    }

    /** Returns a full backup's period. If the snapshot is dated in the future, the period starts with the backup. */
    public static TimeCoverage of(long snapshotStampMillis, ArchiveTimes full) {
        boolean future = full.createdMillis() != null && isAhead(snapshotStampMillis, full.createdMillis());
        long from = future ? full.createdMillis() : snapshotStampMillis;
        return new TimeCoverage(from, from - 1, snapshotStampMillis, Optional.empty())
                .plus(full, future ? 0 : snapshotStampMillis);
    }

    /** Returns the period of this chain with one more incremental backup. */
    public TimeCoverage plus(ArchiveTimes next) {
        return plus(next, toMillis);
    }

    private TimeCoverage plus(ArchiveTimes next, long reachedMillis) {
        Optional<String> found = fault.or(() -> contradiction(next, reachedMillis));
        long end = found.isPresent() ? toMillis : Math.max(toMillis, Math.max(reachedMillis, next.endMillis()));
        return new TimeCoverage(fromMillis, end, snapshotStampMillis, found);
    }

    private Optional<String> contradiction(ArchiveTimes next, long reachedMillis) {
        long end = Math.max(reachedMillis, next.endMillis());
        if (next.createdMillis() != null && isAhead(end, next.createdMillis())) {
            return Optional.of("the log reaches " + Instant.ofEpochMilli(end) + ", but was backed up at "
                    + Instant.ofEpochMilli(next.createdMillis()));
        }
        if (next.earliestStampMillis() != null && isAhead(reachedMillis, next.earliestStampMillis())) {
            return Optional.of("the log's timestamps go back from " + Instant.ofEpochMilli(reachedMillis) + " to "
                    + Instant.ofEpochMilli(next.earliestStampMillis()));
        }
        if (next.setbackMillis() > CLOCK_TOLERANCE.toMillis()) {
            return Optional.of("the log's timestamps go back by "
                    + Duration.ofMillis(next.setbackMillis()).toSeconds() + " seconds");
        }
        // The snapshot's timestamp may have been right, and the clock slow until now.
        if (hasFutureSnapshot() && end >= snapshotStampMillis) {
            return Optional.of(describeFutureSnapshot());
        }
        return Optional.empty();
    }

    public boolean hasFutureSnapshot() {
        return snapshotStampMillis > fromMillis;
    }

    public String describeFutureSnapshot() {
        return "the full backup of " + Instant.ofEpochMilli(fromMillis) + " contains a write dated "
                + Instant.ofEpochMilli(snapshotStampMillis);
    }

    public boolean contains(Instant time) {
        return fromMillis <= time.toEpochMilli() && time.toEpochMilli() <= toMillis;
    }
}
