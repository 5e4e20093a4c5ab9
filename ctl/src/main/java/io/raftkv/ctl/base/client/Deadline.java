package io.raftkv.ctl.base.client;

import java.time.Duration;

/** A point on the monotonic clock at which a wait times out. */
public final class Deadline {
    private final long atNanos;

    private Deadline(long atNanos) {
        this.atNanos = atNanos;
    }

    public static Deadline in(Duration time) {
        return new Deadline(System.nanoTime() + time.toNanos());
    }

    public boolean isExpired() {
        return atNanos - System.nanoTime() <= 0;
    }

    /** Returns the remaining time, which is never negative. */
    public Duration remaining() {
        return Duration.ofNanos(Math.max(0, atNanos - System.nanoTime()));
    }

    /** Returns the remaining time as a socket timeout. It is at least 1, because 0 would disable the timeout. */
    int remainingMillis() {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, remaining().toMillis()));
    }

    /** Sleeps for {@code time} or until this deadline, whichever comes first. */
    public void pause(Duration time) {
        try {
            Thread.sleep(Math.min(time.toMillis(), remaining().toMillis()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
