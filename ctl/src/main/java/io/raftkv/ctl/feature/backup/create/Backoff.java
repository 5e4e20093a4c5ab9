package io.raftkv.ctl.feature.backup.create;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** An exponential delay between the attempts at a task that fails. */
final class Backoff {
    private static final Duration FIRST_RETRY = Duration.ofMillis(250);
    private static final Duration DELAY_MAX = Duration.ofMinutes(5);

    private final Duration interval;
    private Duration delay = Duration.ZERO;

    Backoff(Duration interval) {
        this.interval = interval;
    }

    /**
     * Doubles the delay.
     *
     * @param expensive whether the task is a merge or full backup, which waits at least one interval; other tasks wait
     *     at most one interval
     */
    void failed(boolean expensive) {
        Duration doubled = Collections.max(List.of(delay.multipliedBy(2), expensive ? interval : FIRST_RETRY));
        delay = Collections.min(List.of(doubled, expensive ? DELAY_MAX : interval));
    }

    void succeeded() {
        delay = Duration.ZERO;
    }

    /** Returns the delay, which is zero unless the last attempt failed. */
    Duration delay() {
        return delay;
    }
}
