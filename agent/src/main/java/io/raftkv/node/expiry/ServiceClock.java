package io.raftkv.node.expiry;

import io.raftkv.command.ClockReading;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures the time during which the cluster had a working leader; see {@code agent/docs/adr/0008-service-clock.md}.
 * The clock never runs faster than real time, so nothing expires early. Thread-safe.
 *
 * <p>TTLs start at a {@link #reading} and expire against the {@link #confirm confirmed} time, which is never ahead of
 * the reading.
 */
final class ServiceClock {
    /** The maximum advance between two confirmations, regardless of how long the leader stalled. */
    static final long MAX_STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LongSupplier nanoClock;
    private long term;
    private boolean running;
    private long valueNanos;
    private long sinceNanos;

    ServiceClock(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** @param storedMillis the last clock value recorded in the log */
    synchronized void start(long leaderTerm, long storedMillis) {
        // After a failed leadership transfer, earlier readings may still be in flight to the log.
        long ownNanos = leaderTerm == term ? nowNanos() : 0;
        valueNanos = Math.max(ownNanos, storedMillis * NANOS_PER_MILLI);
        sinceNanos = nanoClock.getAsLong();
        term = leaderTerm;
        running = true;
    }

    synchronized void stop() {
        valueNanos = nowNanos();
        running = false;
    }

    /** Returns the term in which the clock is running, or 0 if it is stopped. */
    synchronized long term() {
        return running ? term : 0;
    }

    synchronized ClockReading reading() {
        return running
                ? new ClockReading(term, (nowNanos() + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI)
                : ClockReading.NONE;
    }

    /**
     * Advances the clock after a quorum has confirmed this node's leadership.
     *
     * @return the time up to which deadlines have passed, or 0 if the clock is no longer running in that term
     */
    synchronized long confirm(long confirmedTerm) {
        if (term() != confirmedTerm) {
            return 0;
        }
        long now = nanoClock.getAsLong();
        valueNanos += Math.min(now - sinceNanos, MAX_STEP_NANOS);
        sinceNanos = now;
        return valueNanos / NANOS_PER_MILLI;
    }

    private long nowNanos() {
        return valueNanos + (running ? Math.min(nanoClock.getAsLong() - sinceNanos, MAX_STEP_NANOS) : 0);
    }
}
