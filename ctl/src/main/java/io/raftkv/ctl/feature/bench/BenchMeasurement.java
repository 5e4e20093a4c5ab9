package io.raftkv.ctl.feature.bench;

/**
 * The throughput and latency for one request type and client count.
 *
 * @param operation {@code put} or {@code get}
 */
record BenchMeasurement(
        String operation,
        int clients,
        double operationsPerSecond,
        long medianMicros,
        long p99Micros,
        long longestMicros,
        long failed) {}
