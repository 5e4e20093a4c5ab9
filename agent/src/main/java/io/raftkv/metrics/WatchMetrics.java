package io.raftkv.metrics;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Metrics for watch streams and waiting requests. */
public final class WatchMetrics {
    private final AtomicInteger streams = new AtomicInteger();
    private final LongAdder changes;
    private final AdderHistogram delay;
    private final Map<StreamEndReason, LongAdder> ended = new EnumMap<>(StreamEndReason.class);

    /** @param parked supplies the combined number of streams and waiting requests */
    public WatchMetrics(Metrics metrics, IntSupplier parked, Supplier<Number> historyRevisions) {
        metrics.gauge(MetricsCatalog.WATCH_STREAMS, streams::get);
        metrics.gauge(MetricsCatalog.WAITING_REQUESTS, () -> Math.max(0, parked.getAsInt() - streams.get()));
        metrics.gauge(MetricsCatalog.WATCH_HISTORY_REVISIONS, historyRevisions);
        changes = metrics.counter(MetricsCatalog.WATCH_CHANGES_SENT);
        delay = metrics.histogram(MetricsCatalog.WATCH_DELAY, HistogramBuckets.LATENCY);
        for (StreamEndReason end : StreamEndReason.values()) {
            ended.put(
                    end, metrics.counter(MetricsCatalog.WATCH_ENDED, end.name().toLowerCase(Locale.ROOT)));
        }
    }

    public void streamStarted() {
        streams.incrementAndGet();
    }

    public void streamEnded(StreamEndReason reason) {
        streams.decrementAndGet();
        ended.get(reason).increment();
    }

    /** @param dueNanos the {@link System#nanoTime} at which the first of these changes became ready to send */
    public void sent(int count, long dueNanos) {
        if (count > 0) {
            changes.add(count);
            delay.observe(System.nanoTime() - dueNanos);
        }
    }
}
