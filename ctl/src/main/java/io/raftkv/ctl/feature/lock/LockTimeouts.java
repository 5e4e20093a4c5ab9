package io.raftkv.ctl.feature.lock;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Derives a lock's timeouts from its session TTL. Times are measured from when the last confirmed renewal was sent. */
record LockTimeouts(Duration ttl) {
    private static final Duration MIN_HEDGE_DELAY = Duration.ofMillis(100);
    private static final Duration MAX_HEDGE_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(2);

    Duration renewAfter() {
        return ttl.dividedBy(6);
    }

    /** Returns the maximum age of the last confirmed renewal at which a command may start. */
    Duration maxRenewalAgeAtStart() {
        return ttl.dividedBy(4);
    }

    Duration terminateAfter() {
        return ttl.dividedBy(2);
    }

    Duration killAfter() {
        return ttl.multipliedBy(9).dividedBy(10);
    }

    /** Returns the delay before trying the next node. Ten attempts fit between a renewal falling due and SIGTERM. */
    Duration hedgeDelay() {
        return Collections.max(List.of(MIN_HEDGE_DELAY, Collections.min(List.of(ttl.dividedBy(30), MAX_HEDGE_DELAY))));
    }

    /** Returns the interval at which the holder and the waiters read the key. */
    Duration pollInterval() {
        return Collections.min(List.of(renewAfter(), MAX_POLL_INTERVAL));
    }
}
