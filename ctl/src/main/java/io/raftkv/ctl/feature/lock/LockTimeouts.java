package io.raftkv.ctl.feature.lock;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** All that follows from the time to live of a session. Times count from the sending of the last confirmed renewal. */
record LockTimeouts(Duration ttl) {
    private static final Duration MIN_HEDGE_DELAY = Duration.ofMillis(100);
    private static final Duration MAX_HEDGE_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(2);

    Duration renewAfter() {
        return ttl.dividedBy(6);
    }

    /** A command does not begin on an older confirmation. */
    Duration maxRenewalAgeAtStart() {
        return ttl.dividedBy(4);
    }

    Duration terminateAfter() {
        return ttl.dividedBy(2);
    }

    Duration killAfter() {
        return ttl.multipliedBy(9).dividedBy(10);
    }

    /** Of one node before the next: ten are asked between a renewal that is due and SIGTERM. */
    Duration hedgeDelay() {
        return Collections.max(List.of(MIN_HEDGE_DELAY, Collections.min(List.of(ttl.dividedBy(30), MAX_HEDGE_DELAY))));
    }

    /** At the key, by its holder and by those who wait for it. */
    Duration pollInterval() {
        return Collections.min(List.of(renewAfter(), MAX_POLL_INTERVAL));
    }
}
