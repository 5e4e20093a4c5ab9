package io.raftkv.api.history;

import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.function.ToLongFunction;

/** One minute or hour of one node. A time in which its agent did not run has none. */
public final class HistorySample {
    private static final HistoryMetric[] MEASURES = HistoryMetric.values();

    final Instant time;
    final long[] figures;

    private HistorySample(Instant time, long[] figures) {
        this.time = time;
        this.figures = figures;
    }

    /** @param figures asked once for each measure, in their order */
    public static HistorySample of(Instant time, ToLongFunction<HistoryMetric> figures) {
        long[] all = new long[MEASURES.length];
        for (HistoryMetric measure : MEASURES) {
            all[measure.ordinal()] = figures.applyAsLong(measure);
        }
        return new HistorySample(time, all);
    }

    /** @param figures those that are not 0 */
    public static HistorySample of(Instant time, Map<HistoryMetric, Long> figures) {
        return of(time, measure -> figures.getOrDefault(measure, 0L));
    }

    /** When its minute or hour began. */
    public Instant time() {
        return time;
    }

    public long get(HistoryMetric measure) {
        return figures[measure.ordinal()];
    }

    public HistorySample at(Instant other) {
        return new HistorySample(other, figures);
    }

    /** This time and a later one as one, which begins when this one does. */
    public HistorySample and(HistorySample later) {
        return of(time, measure -> measure.kind().of(get(measure), later.get(measure)));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof HistorySample sample
                && time.equals(sample.time)
                && Arrays.equals(figures, sample.figures);
    }

    @Override
    public int hashCode() {
        return time.hashCode();
    }

    @Override
    public String toString() {
        return time + " " + Arrays.toString(figures);
    }
}
