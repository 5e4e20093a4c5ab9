package io.raftkv.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** All histograms of one name, one per set of label values. */
final class HistogramFamily extends CatalogueCollector {
    private final Map<Labels, AdderHistogram> histograms = new ConcurrentHashMap<>();

    HistogramFamily(MetricsCatalogue definition) {
        super(definition);
    }

    AdderHistogram with(Buckets buckets, String... labelValues) {
        return histograms.computeIfAbsent(labels(labelValues), ignored -> buckets.histogram());
    }

    Observations observed(String... labelValues) {
        AdderHistogram histogram = histograms.get(labels(labelValues));
        return new Observations(
                histogram.bounds,
                Arrays.stream(histogram.counts).mapToLong(LongAdder::sum).toArray());
    }

    private Labels labels(String... values) {
        return values.length == 0 ? Labels.EMPTY : Labels.of(definition.labels().toArray(String[]::new), values);
    }

    @Override
    public HistogramSnapshot collect() {
        HistogramSnapshot.Builder snapshot = HistogramSnapshot.builder();
        snapshot.name(definition.metric()).help(definition.help());
        histograms.forEach((labels, histogram) -> snapshot.dataPoint(histogram.snapshot(labels)));
        return snapshot.build();
    }

    /**
     * A histogram that costs one adder per bucket: an observation is a short search and two additions, a tenth of a
     * Micrometer timer. Safe for any thread.
     */
    public static final class AdderHistogram {
        private final long[] bounds;
        private final double unit;
        private final LongAdder[] counts;
        private final LongAdder sum = new LongAdder();

        /**
         * @param bounds inclusive upper bounds, ascending, in the unit of observations
         * @param unit how many of them make one of what is scraped: 1e9 for nanoseconds scraped as seconds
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

    /** The buckets in use. Alerts depend on 0.1 s in {@link #LATENCY} and on 0.01 s in {@link #FORCE}. */
    enum Buckets {
        /** 100 µs to 10 s. */
        LATENCY(
                1e9,
                100_000L,
                250_000L,
                500_000L,
                1_000_000L,
                2_500_000L,
                5_000_000L,
                10_000_000L,
                25_000_000L,
                50_000_000L,
                100_000_000L,
                250_000_000L,
                500_000_000L,
                1_000_000_000L,
                2_500_000_000L,
                10_000_000_000L),
        /** 50 µs to 1 s. */
        FORCE(
                1e9,
                50_000L,
                100_000L,
                250_000L,
                500_000L,
                1_000_000L,
                2_500_000L,
                5_000_000L,
                10_000_000L,
                25_000_000L,
                50_000_000L,
                100_000_000L,
                250_000_000L,
                1_000_000_000L),
        /** 50 ms to 10 min. */
        LONG(
                1e9,
                50_000_000L,
                100_000_000L,
                250_000_000L,
                500_000_000L,
                1_000_000_000L,
                2_500_000_000L,
                5_000_000_000L,
                10_000_000_000L,
                30_000_000_000L,
                60_000_000_000L,
                600_000_000_000L),
        BYTES(1, 64, 256, 1 << 10, 4 << 10, 16 << 10, 64 << 10, 256 << 10, 1 << 20, 16 << 20, 64 << 20),
        COUNT(1, 1, 2, 4, 8, 16, 32, 64, 100, 128, 256, 512, 1024, 4096);

        private final double unit;
        private final long[] bounds;

        Buckets(double unit, long... bounds) {
            this.unit = unit;
            this.bounds = bounds;
        }

        AdderHistogram histogram() {
            return new AdderHistogram(bounds, unit);
        }
    }
}
