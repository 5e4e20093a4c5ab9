package io.raftkv.node.expiry;

import io.raftkv.command.ClockReading;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Counts the time during which the cluster had a leader that could act: {@code agent/docs/adr/0008-service-clock.md}. It never
 * runs faster than real time, so nothing ends early by it. Safe for any thread.
 *
 * <p>Lifetimes begin at a {@link #reading}, and end by what was {@link #confirm confirmed}, which is never later.
 */
final class ServiceClock {
    /** No more than this counts between two confirmations, for however long the leader hung. */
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

    /** @param storedMillis where the log has left the clock */
    synchronized void start(long leaderTerm, long storedMillis) {
        // After a hand-over that failed, readings from before it may still be on their way into the log.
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

    /** In which it runs; 0 while it does not. */
    synchronized long term() {
        return running ? term : 0;
    }

    synchronized ClockReading reading() {
        return running
                ? new ClockReading(term, (nowNanos() + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI)
                : ClockReading.NONE;
    }

    /**
     * A majority has just confirmed that this node leads.
     *
     * @return the time up to which deadlines are over now; 0 if the clock has left that term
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
