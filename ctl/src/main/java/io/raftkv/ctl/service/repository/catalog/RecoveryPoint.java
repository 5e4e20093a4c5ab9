package io.raftkv.ctl.service.repository.catalog;

import java.time.Instant;

/**
 * A point that a repository is guaranteed to be able to restore: the start or end of one of its backups.
 *
 * @param backup the backup ID
 * @param stampMillis the leader's time at this point in Unix milliseconds, or {@code null} if the catalog does not
 *     record it
 */
public record RecoveryPoint(String backup, long index, Long stampMillis) {

    /** Formats the point for display: {@code index 4711, 2026-12-17T02:00:00Z (b-20261217T020001Z)}. */
    public String describe() {
        String time = stampMillis == null ? "" : ", " + Instant.ofEpochMilli(stampMillis);
        return "index " + index + time + " (" + backup + ")";
    }
}
