package io.raftkv.metrics;

import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** All histograms of one name, one per set of label values. */
final class HistogramFamily extends CatalogCollector {
    private final Map<Labels, AdderHistogram> histograms = new ConcurrentHashMap<>();

    HistogramFamily(MetricsCatalog definition) {
        super(definition);
    }

    AdderHistogram getOrCreate(HistogramBuckets buckets, String... labelValues) {
        return histograms.computeIfAbsent(labels(labelValues), ignored -> buckets.histogram());
    }

    HistogramCounts bucketCounts(String... labelValues) {
        AdderHistogram histogram = histograms.get(labels(labelValues));
        return new HistogramCounts(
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
}
