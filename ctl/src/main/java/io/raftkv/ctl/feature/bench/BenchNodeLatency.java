package io.raftkv.ctl.feature.bench;

/**
 * @param forceMicros to force one write to its disk, on average; {@code null} if it forced none
 * @param roundTripMicros of a request from here, the median
 */
record BenchNodeLatency(String id, Long forceMicros, Long roundTripMicros) {}
