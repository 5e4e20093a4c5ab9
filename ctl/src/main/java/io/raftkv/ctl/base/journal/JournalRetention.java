package io.raftkv.ctl.base.journal;

import java.time.Duration;

/**
 * How long ended operations are remembered; unfinished ones are never forgotten.
 *
 * @param count of the youngest that are kept
 * @param age after which even those go
 */
public record JournalRetention(int count, Duration age) {
    public static final JournalRetention DEFAULT = new JournalRetention(200, Duration.ofDays(90));
}
