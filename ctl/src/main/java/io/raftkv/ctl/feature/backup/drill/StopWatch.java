package io.raftkv.ctl.feature.backup.drill;

/** Measures the durations of consecutive steps. */
public final class StopWatch {
    private long lastNanos = System.nanoTime();

    /** Returns the time since the previous lap, or since creation. */
    public long lapMillis() {
        long now = System.nanoTime();
        long millis = (now - lastNanos) / 1_000_000;
        lastNanos = now;
        return millis;
    }
}
