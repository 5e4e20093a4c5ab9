package io.raftkv.ctl.feature.backup;

/** Times of steps that follow each other. */
public final class StopWatch {
    private long lastNanos = System.nanoTime();

    /** Since the last lap, or since the beginning. */
    public long lapMillis() {
        long now = System.nanoTime();
        long millis = (now - lastNanos) / 1_000_000;
        lastNanos = now;
        return millis;
    }
}
