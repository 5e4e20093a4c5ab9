package io.raftkv.history;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import io.raftkv.metrics.HistogramCounts;
import io.raftkv.node.member.PeerStats;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A node's metric values at one instant.
 *
 * @param values counters since the agent started, and gauges
 * @param times latency histograms since the agent started
 */
record MetricsReading(
        long nanos,
        long cpuNanos,
        Map<HistoryMetric, Long> values,
        Map<HistoryMetric, HistogramCounts> times,
        List<PeerStats> peers) {
    private static final double P99 = 0.99;

    /** Returns the empty reading for the agent's start. */
    static MetricsReading atStart(long nanos) {
        return new MetricsReading(nanos, processCpuNanos(), Map.of(), Map.of(), List.of());
    }

    /** Returns a sample for the interval between an earlier reading and this reading. */
    HistorySample since(MetricsReading earlier, Instant time) {
        long elapsedNanos = Math.max(1, nanos - earlier.nanos);
        return HistorySample.of(time, historyMetric -> switch (historyMetric) {
            // The interval exceeds a minute if the process was paused.
            case SECONDS ->
                Math.min(
                        Math.round(elapsedNanos / 1e9),
                        HistoryResolution.MINUTE.length().toSeconds());
            case CPU_PERCENT -> Math.round(100.0 * (cpuNanos - earlier.cpuNanos) / elapsedNanos);
            case ROUND_TRIP_MICROS -> TimeUnit.NANOSECONDS.toMicros(slowestRoundTrip(earlier));
            default ->
                switch (historyMetric.kind()) {
                    case COUNT -> values.get(historyMetric) - earlier.values.getOrDefault(historyMetric, 0L);
                    case STATE -> values.get(historyMetric);
                    case TIME ->
                        TimeUnit.NANOSECONDS.toMicros(times.get(historyMetric)
                                .since(earlier.times.getOrDefault(historyMetric, HistogramCounts.NONE))
                                .percentile(P99));
                };
        });
    }

    /** Returns the highest mean heartbeat round-trip time of any member. Heartbeats do not wait for the disk. */
    private long slowestRoundTrip(MetricsReading earlier) {
        long slowest = 0;
        for (PeerStats peer : peers) {
            long count = peer.heartbeats();
            long totalNanos = peer.heartbeatNanos();
            for (PeerStats before : earlier.peers) {
                if (before.id().equals(peer.id())) {
                    count -= before.heartbeats();
                    totalNanos -= before.heartbeatNanos();
                }
            }
            slowest = Math.max(slowest, count > 0 ? totalNanos / count : 0);
        }
        return slowest;
    }

    static long processCpuNanos() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .orElse(Duration.ZERO)
                .toNanos();
    }
}
