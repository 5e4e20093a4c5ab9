package io.raftkv.node;

import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/**
 * Limits a backup to the capacity that clients leave. The measure is the load: the time that the node spends on requests
 * and log entries per unit of time, which is their rate multiplied by their latency (Little's law). The load rises with
 * more traffic, and also when the backup slows down the existing traffic. Used by one thread.
 */
final class BackupThrottle {
    /** Up to this load, a backup is not throttled. */
    private static final double LOAD_LIGHT = 0.2;
    /** From this load on, a backup gets only {@link #CPU_SHARE_MIN}. */
    private static final double LOAD_FULL = 0.5;
    /** The fraction of all CPUs that a backup may always use, so that it finishes under any load. */
    private static final double CPU_SHARE_MIN = 0.05;

    /** The time constant of the load's moving average, which keeps a single slow fsync from pausing the backup. */
    private static final double AVERAGING_NANOS = 500e6;

    private static final long CHECK_INTERVAL_NANOS = 10_000_000;

    private final double cpusMin;
    private final LongSupplier busyNanos;
    private final LongSupplier cpuNanos;
    private final LongSupplier clock;
    private long lastBusyNanos;
    private long lastCpuNanos;
    private long lastNanos;
    private long lastPauseNanos;
    private double recentBusyNanos;
    private double recentNanos;

    /** Creates a throttle that measures the calling thread's CPU time. */
    static BackupThrottle of(LongSupplier busyNanos) {
        return new BackupThrottle(
                Runtime.getRuntime().availableProcessors(),
                busyNanos,
                ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime,
                System::nanoTime);
    }

    /**
     * @param busyNanos supplies the total duration of the node's requests and log writes so far
     * @param cpuNanos supplies the CPU time that the backup has used so far
     */
    BackupThrottle(int cpus, LongSupplier busyNanos, LongSupplier cpuNanos, LongSupplier clock) {
        this.cpusMin = CPU_SHARE_MIN * cpus;
        this.busyNanos = busyNanos;
        this.cpuNanos = cpuNanos;
        this.clock = clock;
        lastBusyNanos = busyNanos.getAsLong();
        lastCpuNanos = cpuNanos.getAsLong();
        lastNanos = clock.getAsLong();
    }

    /** Returns how long the caller must sleep before the next chunk. Time spent waiting for the reader counts as a pause. */
    long pauseNanos() {
        long usedCpuNanos = cpuNanos.getAsLong() - lastCpuNanos;
        if (usedCpuNanos < CHECK_INTERVAL_NANOS) {
            return 0;
        }
        long elapsedNanos = clock.getAsLong() - lastNanos;
        lastCpuNanos += usedCpuNanos;
        lastNanos += elapsedNanos;
        double spare = Math.max(0, Math.min(1, (LOAD_FULL - load(elapsedNanos)) / (LOAD_FULL - LOAD_LIGHT)));
        double cpus = Math.max(cpusMin, spare);
        lastPauseNanos = Math.max(0, Math.round(usedCpuNanos / cpus) - Math.max(0, elapsedNanos - lastPauseNanos));
        return lastPauseNanos;
    }

    private double load(long elapsedNanos) {
        long addedNanos = busyNanos.getAsLong() - lastBusyNanos;
        lastBusyNanos += addedNanos;
        double decay = Math.exp(-elapsedNanos / AVERAGING_NANOS);
        recentBusyNanos = recentBusyNanos * decay + addedNanos;
        recentNanos = recentNanos * decay + elapsedNanos;
        return recentBusyNanos / recentNanos;
    }
}
