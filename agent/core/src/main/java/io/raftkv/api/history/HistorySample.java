package io.raftkv.api.history;

import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.function.ToLongFunction;

/** One node's metrics for one minute or hour. Intervals in which the agent did not run have no sample. */
public final class HistorySample {
    private static final HistoryMetric[] METRICS = HistoryMetric.values();

    final Instant time;
    final long[] values;

    private HistorySample(Instant time, long[] values) {
        this.time = time;
        this.values = values;
    }

    /**
     * Creates a sample from a function.
     *
     * @param values called once for each metric, in declaration order
     */
    public static HistorySample of(Instant time, ToLongFunction<HistoryMetric> values) {
        long[] all = new long[METRICS.length];
        for (HistoryMetric historyMetric : METRICS) {
            all[historyMetric.ordinal()] = values.applyAsLong(historyMetric);
        }
        return new HistorySample(time, all);
    }

    /**
     * Creates a sample from a map.
     *
     * @param values the nonzero values
     */
    public static HistorySample of(Instant time, Map<HistoryMetric, Long> values) {
        return of(time, historyMetric -> values.getOrDefault(historyMetric, 0L));
    }

    /** Returns the start of the sample's interval. */
    public Instant time() {
        return time;
    }

    public long get(HistoryMetric historyMetric) {
        return values[historyMetric.ordinal()];
    }

    /** Merges this sample with a later sample, keeping this sample's start time. */
    public HistorySample merge(HistorySample later) {
        return of(time, historyMetric -> historyMetric.kind().merge(get(historyMetric), later.get(historyMetric)));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof HistorySample sample
                && time.equals(sample.time)
                && Arrays.equals(values, sample.values);
    }

    @Override
    public int hashCode() {
        return time.hashCode();
    }

    @Override
    public String toString() {
        return time + " " + Arrays.toString(values);
    }
}
