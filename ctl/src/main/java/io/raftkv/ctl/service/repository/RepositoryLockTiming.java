package io.raftkv.ctl.service.repository;

import io.raftkv.util.Check;
import java.time.Duration;

/**
 * The expiry and heartbeat interval of a repository lock.
 *
 * @param expiry the time without a heartbeat after which the lock can be taken over, by the storage's clock
 * @param heartbeat the interval between heartbeats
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

    /**
     * Returns how long a holder relies on its last heartbeat. Between then and the expiry, no process considers itself
     * the holder.
     */
    Duration validity() {
        return expiry.dividedBy(2);
    }
}
