package io.raftkv.api.cluster;

import io.raftkv.util.Check;
import java.time.Duration;
import java.util.UUID;

/**
 * The point in the log that one repository's backups have reached. Members retain the WAL from this point.
 *
 * @param repository the repository's ID
 * @param name the repository's name, for display
 * @param index the last archived entry, or 0 while the epoch's first backup is being created
 * @param stampMs the time of that entry, or the time since which a first backup has been missing
 * @param keepIndex another entry that a later backup will continue from, such as the start of a merge
 * @param intervalMs the interval of continuous backup, or 0 for other backups
 * @param lastError why the latest upload of continuous backup failed, or {@code null} if it succeeded
 */
public record BackupPosition(
        UUID repository,
        String name,
        UUID clusterId,
        long epoch,
        long index,
        long stampMs,
        long keepIndex,
        long intervalMs,
        String lastError) {
    /** The name prefix of the {@link ClusterRecord}s that hold the positions. */
    public static final String RECORD_PREFIX = "backup/";

    private static final int ERROR_LENGTH_MAX = 500;
    private static final int INTERVALS_MAX = 3;
    private static final Duration LAG_MARGIN = Duration.ofMinutes(1);

    public BackupPosition {
        Check.argument(repository != null && clusterId != null, "'repository' and 'cluster_id' are required");
        Check.argument(
                name != null && name.matches("[A-Za-z0-9._-]{1,255}"),
                "'name' must be 1 to 255 letters, digits, dots, dashes or underscores");
        Check.argument(index >= 0 && stampMs >= 0 && keepIndex >= 0 && intervalMs >= 0, "numbers must not be negative");
        if (lastError != null && lastError.length() > ERROR_LENGTH_MAX) {
            lastError = lastError.substring(0, ERROR_LENGTH_MAX);
        }
    }

    /** Creates a position without an error. */
    public BackupPosition(
            UUID repository,
            String name,
            UUID clusterId,
            long epoch,
            long index,
            long stampMs,
            long keepIndex,
            long intervalMs) {
        this(repository, name, clusterId, epoch, index, stampMs, keepIndex, intervalMs, null);
    }

    public BackupPosition withLastError(String error) {
        return new BackupPosition(repository, name, clusterId, epoch, index, stampMs, keepIndex, intervalMs, error);
    }

    /**
     * Returns whether continuous backup has stalled. Unless uploads are failing, a margin allows for an election or a
     * restart.
     */
    public boolean isBehindAt(long lagMillis) {
        long marginMillis = lastError == null ? LAG_MARGIN.toMillis() : 0;
        return intervalMs > 0 && (lagMillis - marginMillis) / INTERVALS_MAX > intervalMs;
    }
}
