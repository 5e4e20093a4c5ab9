package io.raftkv.it.cluster;

import java.time.Duration;
import java.util.concurrent.Callable;

/** Polls a condition. After a timeout, the failure includes the last exception. */
public final class Await {
    private static final Duration POLL = Duration.ofMillis(100);

    private Await() {}

    /**
     * Waits until {@code poll} returns a value. {@code null} and exceptions cause a retry, but assertion errors do not.
     */
    public static <T> T until(String description, Duration limit, Callable<T> poll) {
        long end = System.nanoTime() + limit.toNanos();
        Exception last = null;
        do {
            try {
                T seen = poll.call();
                if (seen != null) {
                    return seen;
                }
            } catch (Exception notYet) {
                last = notYet;
            }
            pause();
        } while (System.nanoTime() < end);
        throw new AssertionError("not within " + limit.toSeconds() + " s: " + description, last);
    }

    /** Waits until {@code poll} returns true. */
    public static void that(String description, Duration limit, Callable<Boolean> poll) {
        until(description, limit, () -> Boolean.TRUE.equals(poll.call()) ? true : null);
    }

    private static void pause() {
        try {
            Thread.sleep(POLL.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
