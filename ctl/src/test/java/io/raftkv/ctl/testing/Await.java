package io.raftkv.ctl.testing;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Polls a condition until it is true, and fails the test on a timeout. */
public final class Await {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    /** The pause between polls is the elapsed time divided by this value, so that a long wait uses little CPU. */
    private static final long BACKOFF_DIVISOR = 8;

    private static final long PAUSE_MILLIS_MIN = 5;
    private static final long PAUSE_MILLIS_MAX = 500;
    private static final long CLOSE_PAUSE_MILLIS = 1;

    private Await() {}

    /** Waits up to ten seconds, which suits conditions that depend only on this process. */
    public static void until(BooleanSupplier condition) {
        try {
            that("the condition holds", DEFAULT_TIMEOUT, condition::getAsBoolean);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Waits up to {@code limit}. An exception from the condition counts as false. */
    public static void that(String description, Duration limit, Callable<Boolean> condition)
            throws InterruptedException {
        poll(() -> description, limit, condition, PAUSE_MILLIS_MAX);
    }

    /** Like {@link #that}, but polls every millisecond to catch a short-lived state. The condition must be cheap. */
    public static void closely(Callable<String> description, Duration limit, Callable<Boolean> condition)
            throws InterruptedException {
        poll(description, limit, condition, CLOSE_PAUSE_MILLIS);
    }

    private static void poll(
            Callable<String> description, Duration limit, Callable<Boolean> condition, long pauseMillisMax)
            throws InterruptedException {
        long start = System.nanoTime();
        long waited;
        Exception last = null;
        do {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (Exception notYet) {
                last = notYet;
            }
            waited = System.nanoTime() - start;
            long part = TimeUnit.NANOSECONDS.toMillis(waited) / BACKOFF_DIVISOR;
            Thread.sleep(Math.min(Math.max(part, PAUSE_MILLIS_MIN), pauseMillisMax));
        } while (waited < limit.toNanos());
        throw new AssertionError("not within " + limit.toSeconds() + " s: " + describe(description), last);
    }

    private static String describe(Callable<String> description) {
        try {
            return description.call();
        } catch (Exception e) {
            return e.toString();
        }
    }
}
