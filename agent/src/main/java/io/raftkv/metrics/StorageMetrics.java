package io.raftkv.metrics;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Metrics for key-value operations and their outcomes. */
public final class StorageMetrics {
    private final Map<StorageOperation, Map<StorageOutcome, LongAdder>> outcomes =
            new EnumMap<>(StorageOperation.class);
    private final Map<StorageOperation, AdderHistogram> durations = new EnumMap<>(StorageOperation.class);
    private final Map<StorageOperation, LongAdder> slow = new EnumMap<>(StorageOperation.class);

    /** @param cacheEnabled if false, no cache hit series is registered, so that hit-rate alerts do not fire */
    public StorageMetrics(Metrics metrics, boolean cacheEnabled) {
        for (StorageOperation operation : StorageOperation.values()) {
            Map<StorageOutcome, LongAdder> counters = new EnumMap<>(StorageOutcome.class);
            for (StorageOutcome outcome : operation.possibleOutcomes) {
                if (outcome != StorageOutcome.CACHE_HIT || cacheEnabled) {
                    counters.put(
                            outcome,
                            metrics.counter(MetricsCatalog.STORAGE_OPERATIONS, label(operation), label(outcome)));
                }
            }
            outcomes.put(operation, counters);
            durations.put(
                    operation,
                    metrics.histogram(MetricsCatalog.STORAGE_DURATION, HistogramBuckets.LATENCY, label(operation)));
            slow.put(operation, metrics.counter(MetricsCatalog.SLOW_OPERATIONS, label(operation)));
        }
    }

    public void record(StorageOperation operation, StorageOutcome outcome, long nanos) {
        LongAdder counter = outcomes.get(operation).get(outcome);
        if (counter != null) {
            counter.increment();
        }
        durations.get(operation).observe(nanos);
    }

    /** Returns the total duration of all recorded operations. */
    public long totalNanos() {
        return durations.values().stream().mapToLong(AdderHistogram::sum).sum();
    }

    /** Records an operation that exceeded {@code log.slow_threshold}. */
    public void slow(StorageOperation operation) {
        slow.get(operation).increment();
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
