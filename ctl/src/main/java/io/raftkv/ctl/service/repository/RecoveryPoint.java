package io.raftkv.ctl.service.repository;

import java.time.Instant;

/**
 * An instant that a repository can bring back for certain: where one of its backups begins or ends.
 *
 * @param backup its id
 * @param stampMillis leader's time there, milliseconds since 1970; {@code null} where the catalogue does not know
 *     it
 */
public record RecoveryPoint(String backup, long index, Long stampMillis) {

    /** For people: {@code index 4711, 2026-12-17T02:00:00Z (b-20261217T020001Z)}. */
    public String describe() {
        String time = stampMillis == null ? "" : ", " + Instant.ofEpochMilli(stampMillis);
        return "index " + index + time + " (" + backup + ")";
    }
}
