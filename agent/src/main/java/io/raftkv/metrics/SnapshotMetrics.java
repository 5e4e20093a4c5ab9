package io.raftkv.metrics;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Metrics for snapshot creation, installation and scrubbing. */
public final class SnapshotMetrics {
    private final Map<SnapshotTrigger, LongAdder> created = new EnumMap<>(SnapshotTrigger.class);
    private final Map<SnapshotTrigger, LongAdder> failed = new EnumMap<>(SnapshotTrigger.class);
    private final AdderHistogram duration;
    private final LongAdder received;
    private final LongAdder scrubbedBytes;
    private final LongAdder scrubErrors;
    private final AtomicLong lastFailureMillis = new AtomicLong();
    private final AtomicLong lastThrottleMillis = new AtomicLong();

    SnapshotMetrics(Metrics metrics) {
        for (SnapshotTrigger trigger : SnapshotTrigger.values()) {
            String label = trigger.name().toLowerCase(Locale.ROOT);
            created.put(trigger, metrics.counter(MetricsCatalog.SNAPSHOTS, "success", label));
            failed.put(trigger, metrics.counter(MetricsCatalog.SNAPSHOTS, "failure", label));
        }
        duration = metrics.histogram(MetricsCatalog.SNAPSHOT_DURATION, HistogramBuckets.LONG);
        received = metrics.counter(MetricsCatalog.RAFT_SNAPSHOT_INSTALLS, "received", "success");
        scrubbedBytes = metrics.counter(MetricsCatalog.SCRUB_BYTES);
        scrubErrors = metrics.counter(MetricsCatalog.SCRUB_ERRORS);
        metrics.gauge(MetricsCatalog.SNAPSHOT_LAST_FAILURE, () -> lastFailureMillis.get() / 1000.0);
        metrics.gauge(MetricsCatalog.SNAPSHOT_LAST_THROTTLE, () -> lastThrottleMillis.get() / 1000.0);
    }

    public void created(SnapshotTrigger trigger, long nanos) {
        created.get(trigger).increment();
        duration.observe(nanos);
    }

    public void failed(SnapshotTrigger trigger) {
        lastFailureMillis.set(System.currentTimeMillis());
        failed.get(trigger).increment();
    }

    public void writeThrottled() {
        lastThrottleMillis.set(System.currentTimeMillis());
    }

    /** Records a scrub of the newest snapshot. */
    public void scrubbed(long bytes, int problems) {
        scrubbedBytes.add(bytes);
        scrubErrors.add(problems);
    }

    /** Records that a leader's snapshot replaced the state. */
    public void installed() {
        received.increment();
        created.get(SnapshotTrigger.INSTALL).increment();
    }
}
