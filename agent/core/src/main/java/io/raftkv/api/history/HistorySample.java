package io.raftkv.api.history;

import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.function.ToLongFunction;

/** One minute or hour of one node. A time in which its agent did not run has none. */
public final class HistorySample {
    private static final HistoryMetric[] METRICS = HistoryMetric.values();

    final Instant time;
    final long[] values;

    private HistorySample(Instant time, long[] values) {
        this.time = time;
        this.values = values;
    }

    /** @param values asked once for each measure, in their order */
    public static HistorySample of(Instant time, ToLongFunction<HistoryMetric> values) {
        long[] all = new long[METRICS.length];
        for (HistoryMetric historyMetric : METRICS) {
            all[historyMetric.ordinal()] = values.applyAsLong(historyMetric);
        }
        return new HistorySample(time, all);
    }

    /** @param values those that are not 0 */
    public static HistorySample of(Instant time, Map<HistoryMetric, Long> values) {
        return of(time, historyMetric -> values.getOrDefault(historyMetric, 0L));
    }

    /** When its minute or hour began. */
    public Instant time() {
        return time;
    }

    public long get(HistoryMetric historyMetric) {
        return values[historyMetric.ordinal()];
    }

    public HistorySample withTime(Instant other) {
        return new HistorySample(other, values);
    }

    /** This time and a later one as one, which begins when this one does. */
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
