package io.raftkv.ctl.service.repository;

import io.raftkv.util.Check;
import java.time.Duration;

/**
 * How long a lock lasts without a sign of life.
 *
 * @param expiry after which others may take it over; measured by the clock of the place
 * @param heartbeat pause between two signs of life
 */
public record RepositoryLockTiming(Duration expiry, Duration heartbeat) {
    public static final RepositoryLockTiming DEFAULT =
            new RepositoryLockTiming(Duration.ofMinutes(5), Duration.ofSeconds(20));

    public RepositoryLockTiming {
        Check.argument(
                heartbeat.multipliedBy(4).compareTo(expiry) <= 0,
                "the heartbeat interval %s is too long for a lock expiry of %s",
                heartbeat,
                expiry);
    }

    /** A holder gives up this long before the expiry: in between, nobody believes that they have the lock. */
    Duration validity() {
        return expiry.dividedBy(2);
    }
}
