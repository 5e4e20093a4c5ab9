package io.raftkv.ctl.base.journal;

import java.time.Duration;

/**
 * The retention policy for finished operations. Unfinished operations are never deleted.
 *
 * @param count the number of most recent operations to keep
 * @param age the age after which even those operations are deleted
 */
public record JournalRetention(int count, Duration age) {
    public static final JournalRetention DEFAULT = new JournalRetention(200, Duration.ofDays(90));
}
