package io.raftkv.main;

import java.time.Duration;

/** Sleeps without a checked exception. An interrupt ends the sleep and leaves the thread's interrupt flag set. */
final class UncheckedSleeper {
    private UncheckedSleeper() {}

    static void sleep(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
