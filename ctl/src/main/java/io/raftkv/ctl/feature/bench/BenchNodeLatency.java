package io.raftkv.ctl.feature.bench;

/**
 * A node's disk and network latency during a benchmark.
 *
 * @param forceMicros the mean fsync latency, or {@code null} if there was no fsync
 * @param roundTripMicros the median round-trip time from this machine
 */
record BenchNodeLatency(String id, Long forceMicros, Long roundTripMicros) {}
