package io.raftkv.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.concurrent.atomic.LongAdder;

/**
 * A histogram with one adder per bucket. An observation takes a short search and two additions, a tenth of the cost of
 * a Micrometer timer. Thread-safe.
 */
final class AdderHistogram {
    final long[] bounds;
    private final double unit;
    final LongAdder[] counts;
    private final LongAdder sum = new LongAdder();

    /**
     * @param bounds the ascending, inclusive upper bounds, in the unit of observations
     * @param unit the observation units per exported unit, such as 1e9 for nanoseconds exported as seconds
     */
    AdderHistogram(long[] bounds, double unit) {
        this.bounds = bounds.clone();
        this.unit = unit;
        this.counts = new LongAdder[bounds.length + 1];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = new LongAdder();
        }
    }

    public void observe(long value) {
        int bucket = 0;
        while (bucket < bounds.length && value > bounds[bucket]) {
            bucket++;
        }
        counts[bucket].increment();
        sum.add(value);
    }

    long sum() {
        return sum.sum();
    }

    HistogramDataPointSnapshot snapshot(Labels labels) {
        double[] upper = new double[counts.length];
        long[] values = new long[counts.length];
        for (int i = 0; i < counts.length; i++) {
            upper[i] = i < bounds.length ? bounds[i] / unit : Double.POSITIVE_INFINITY;
            values[i] = counts[i].sum();
        }
        return HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(ClassicHistogramBuckets.of(upper, values))
                .sum(sum.sum() / unit)
                .labels(labels)
                .build();
    }
}
