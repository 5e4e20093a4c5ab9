package io.raftkv.backup;

import java.util.Objects;

/**
 * The clock readings in one archive, in Unix milliseconds. The timestamps are those that the leaders wrote into the
 * entries, whereas snapshots and manifests record the highest timestamp so far.
 *
 * @param earliestStampMillis the lowest timestamp in the archive's log, or {@code null} if unknown or absent
 * @param latestStampMillis the highest timestamp in the archive's log, or {@code null} if there is none
 * @param setbackMillis the most by which a timestamp is lower than an earlier timestamp in the archive's log
 * @param createdMillis the node's time when it created the archive, or {@code null} if unknown
 * @param currentAtMillis see {@link BackupManifest#currentAtMillis}
 */
public record ArchiveTimes(
        Long earliestStampMillis,
        Long latestStampMillis,
        long setbackMillis,
        Long createdMillis,
        Long currentAtMillis) {

    /** Returns the readings of an archive of which only the last timestamp is known. */
    public static ArchiveTimes endingAt(long stampMillis) {
        return new ArchiveTimes(null, stampMillis, 0, null, null);
    }

    /** Returns the time up to which the archive claims to have every write, or 0 if it makes no claim. */
    public long endMillis() {
        return Math.max(
                Objects.requireNonNullElse(latestStampMillis, 0L), Objects.requireNonNullElse(currentAtMillis, 0L));
    }

    /**
     * Limits the claim to be current to a time at which the archive already existed, in case the node's clock is ahead.
     */
    public ArchiveTimes existingAt(long millis) {
        return currentAtMillis == null || currentAtMillis <= millis
                ? this
                : new ArchiveTimes(earliestStampMillis, latestStampMillis, setbackMillis, createdMillis, millis);
    }
}
