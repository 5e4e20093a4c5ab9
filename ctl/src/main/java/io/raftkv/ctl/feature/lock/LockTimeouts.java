package io.raftkv.ctl.feature.lock;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** All that follows from the time to live of a session. Times count from the sending of the last confirmed renewal. */
record LockTimeouts(Duration ttl) {
    private static final Duration HEAD_START_MIN = Duration.ofMillis(100);
    private static final Duration HEAD_START_MAX = Duration.ofSeconds(1);
    private static final Duration BETWEEN_LOOKS_MAX = Duration.ofSeconds(2);

    Duration renewAfter() {
        return ttl.dividedBy(6);
    }

    /** A command does not begin on an older confirmation. */
    Duration freshFor() {
        return ttl.dividedBy(4);
    }

    Duration terminateAfter() {
        return ttl.dividedBy(2);
    }

    Duration killAfter() {
        return ttl.multipliedBy(9).dividedBy(10);
    }

    /** Of one node before the next: ten are asked between a renewal that is due and SIGTERM. */
    Duration headStart() {
        return Collections.max(List.of(HEAD_START_MIN, Collections.min(List.of(ttl.dividedBy(30), HEAD_START_MAX))));
    }

    /** At the key, by its holder and by those who wait for it. */
    Duration betweenLooks() {
        return Collections.min(List.of(renewAfter(), BETWEEN_LOOKS_MAX));
    }
}
