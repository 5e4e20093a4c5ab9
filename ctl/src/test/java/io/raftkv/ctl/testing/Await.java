package io.raftkv.ctl.testing;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits for something to become true. */
public final class Await {
    private static final Duration SOON = Duration.ofSeconds(10);
    /**
     * The longer it took already, the less a look more or less matters: looking costs what is waited for its processor.
     */
    private static final long PART_OF_THE_WAIT = 8;

    private static final long PAUSE_MILLIS_MIN = 5;
    private static final long PAUSE_MILLIS_MAX = 500;
    /** Often enough to hit a moment. */
    private static final long CLOSE_PAUSE_MILLIS = 1;

    private Await() {}

    /** Within ten seconds, or the test fails; for what this process does itself. */
    public static void until(BooleanSupplier condition) {
        try {
            that("the condition holds", SOON, condition::getAsBoolean);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** An exception of {@code look} means "not yet". */
    public static void that(String description, Duration limit, Callable<Boolean> look) throws InterruptedException {
        poll(() -> description, limit, look, PAUSE_MILLIS_MAX);
    }

    /** The same for a moment that is soon over: looks every millisecond, so {@code look} must be cheap. */
    public static void closely(Callable<String> description, Duration limit, Callable<Boolean> look)
            throws InterruptedException {
        poll(description, limit, look, CLOSE_PAUSE_MILLIS);
    }

    private static void poll(Callable<String> description, Duration limit, Callable<Boolean> look, long pauseMillisMax)
            throws InterruptedException {
        long start = System.nanoTime();
        long waited;
        Exception last = null;
        do {
            try {
                if (look.call()) {
                    return;
                }
            } catch (Exception notYet) {
                last = notYet;
            }
            waited = System.nanoTime() - start;
            long part = TimeUnit.NANOSECONDS.toMillis(waited) / PART_OF_THE_WAIT;
            Thread.sleep(Math.min(Math.max(part, PAUSE_MILLIS_MIN), pauseMillisMax));
        } while (waited < limit.toNanos());
        throw new AssertionError("not within " + limit.toSeconds() + " s: " + reported(description), last);
    }

    private static String reported(Callable<String> description) {
        try {
            return description.call();
        } catch (Exception e) {
            return e.toString();
        }
    }
}
