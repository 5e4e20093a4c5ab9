package io.raftkv.it.cluster;

import java.time.Duration;
import java.util.concurrent.Callable;

/** Waits for something to become true, and says what was seen last when it does not. */
public final class Await {
    private static final Duration POLL = Duration.ofMillis(100);

    private Await() {}

    /** Waits until {@code look} returns something; {@code null} and exceptions mean "not yet". */
    public static <T> T until(String description, Duration limit, Callable<T> look) {
        long end = System.nanoTime() + limit.toNanos();
        Exception last = null;
        do {
            try {
                T seen = look.call();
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

    /** Waits until {@code look} says yes. */
    public static void that(String description, Duration limit, Callable<Boolean> look) {
        until(description, limit, () -> Boolean.TRUE.equals(look.call()) ? true : null);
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
