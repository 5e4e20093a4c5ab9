package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistorySample;
import java.util.Locale;

/** A metric that rises when a cluster is unhealthy. Latencies are in microseconds. */
public enum Indicator {
    PUTS(20_000),
    GETS(10_000),
    /** The WAL fsync latency. */
    DISK(10_000),
    /** The round trip from the leader to its slowest member. */
    NETWORK(10_000),
    /** The number of rejected or failed requests per 1,000. */
    FAILURES(10);

    /** The minimum number of requests for a meaningful percentile. */
    private static final int REQUESTS_MIN = 20;

    private final long threshold;

    Indicator(long threshold) {
        this.threshold = threshold;
    }

    /** Returns whether the value is too low to matter, however far it is above the baseline. */
    boolean isHarmless(long value) {
        return value < threshold;
    }

    long of(HistorySample minute) {
        return switch (this) {
            case PUTS -> minute.get(HistoryMetric.PUT_P99_MICROS);
            case GETS -> minute.get(HistoryMetric.GET_P99_MICROS);
            case DISK -> minute.get(HistoryMetric.FORCE_P99_MICROS);
            case NETWORK -> minute.get(HistoryMetric.ROUND_TRIP_MICROS);
            case FAILURES -> 1000 * failures(minute) / Math.max(1, requests(minute));
        };
    }

    /** @param cluster the same minute aggregated over all nodes, because only the leader counts writes */
    boolean isMeasured(HistorySample minute, HistorySample cluster) {
        return switch (this) {
            case PUTS -> of(minute) > 0 && cluster.get(HistoryMetric.PUTS) >= REQUESTS_MIN;
            case GETS -> of(minute) > 0 && minute.get(HistoryMetric.GETS) >= REQUESTS_MIN;
            case DISK ->
                of(minute) > 0 && cluster.get(HistoryMetric.PUTS) + cluster.get(HistoryMetric.DELETES) >= REQUESTS_MIN;
            case NETWORK -> of(minute) > 0;
            case FAILURES -> requests(minute) >= REQUESTS_MIN;
        };
    }

    public String format(long value) {
        if (this == FAILURES) {
            return value == 0 ? "none" : formatNumber(value / 10.0) + "%";
        }
        return value < 1_000_000 ? formatNumber(value / 1e3) + " ms" : formatNumber(value / 1e6) + " s";
    }

    private static String formatNumber(double value) {
        String format = value < 0.1 ? "%.2f" : value < 10 ? "%.1f" : "%.0f";
        return String.format(Locale.ROOT, format, value).replaceFirst("\\.0$", "");
    }

    private static long failures(HistorySample minute) {
        return minute.get(HistoryMetric.REFUSALS) + minute.get(HistoryMetric.ERRORS);
    }

    private static long requests(HistorySample minute) {
        return failures(minute)
                + minute.get(HistoryMetric.GETS)
                + minute.get(HistoryMetric.PUTS)
                + minute.get(HistoryMetric.DELETES)
                + minute.get(HistoryMetric.LISTS);
    }
}
