package io.raftkv.metrics;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.registry.MetricType;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.raftkv.util.Check;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The registry of an agent's metrics. It creates the recorders for the agent's components, with every series
 * initialized to 0. Other values are registered with a supplier. Thread-safe.
 */
public final class Metrics {
    private final PrometheusRegistry prometheus = new PrometheusRegistry();
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, prometheus, Clock.SYSTEM);
    private final ExpositionFormats formats = ExpositionFormats.init();
    private final Map<MetricsCatalog, HistogramFamily> histograms = new EnumMap<>(MetricsCatalog.class);

    // Micrometer holds only weak references to the objects behind function counters.
    private final Collection<Object> strongReferences = new ConcurrentLinkedQueue<>();

    private final UsageCounters usage = new UsageCounters();
    private final WalMetrics wal;
    private final SnapshotMetrics snapshots;
    private final RaftMetrics raft;
    private final BackupMetrics backups;

    private Metrics() {
        registry.config().namingConvention(new ExactNaming());
        this.wal = new WalMetrics(this);
        this.snapshots = new SnapshotMetrics(this);
        this.raft = new RaftMetrics(this);
        this.backups = new BackupMetrics(this);
        long loadedSeconds = System.currentTimeMillis() / 1000;
        gauge(MetricsCatalog.CONFIG_LOADED, () -> loadedSeconds);
    }

    public static Metrics create() {
        Metrics metrics = new Metrics();
        JvmMetricsRegistration.register(metrics.prometheus);
        return metrics;
    }

    public WalMetrics wal() {
        return wal;
    }

    public SnapshotMetrics snapshots() {
        return snapshots;
    }

    public BackupMetrics backups() {
        return backups;
    }

    public RaftMetrics raft() {
        return raft;
    }

    public UsageCounters usage() {
        return usage;
    }

    /** Returns a histogram's current bucket counts. */
    public synchronized HistogramCounts bucketCounts(MetricsCatalog metric, String... labelValues) {
        return histograms.get(metric).bucketCounts(labelValues);
    }

    /** Registers a counter that starts at 0. */
    public LongAdder counter(MetricsCatalog metric, String... labelValues) {
        LongAdder adder = new LongAdder();
        counter(metric, adder::sum, labelValues);
        return adder;
    }

    /** Registers a counter whose value is maintained elsewhere. */
    public void counter(MetricsCatalog metric, LongSupplier value, String... labelValues) {
        strongReferences.add(value);
        FunctionCounter.builder(metric.metric(), value, LongSupplier::getAsLong)
                .description(metric.help())
                .tags(tags(metric, MetricType.COUNTER, labelValues))
                .register(registry);
    }

    /** Registers a gauge that is read on each scrape. */
    public void gauge(MetricsCatalog metric, Supplier<Number> value, String... labelValues) {
        Gauge.builder(metric.metric(), value)
                .description(metric.help())
                .tags(tags(metric, MetricType.GAUGE, labelValues))
                .register(registry);
    }

    /** Registers a gauge or counter with one series per member, read on each scrape. */
    public void perPeer(MetricsCatalog metric, Supplier<Map<String, Double>> byPeer) {
        prometheus.register(new PeerSeries(metric, byPeer));
    }

    /** Returns the histogram for the label values, registering an empty one on first use. */
    synchronized AdderHistogram histogram(MetricsCatalog metric, HistogramBuckets buckets, String... labelValues) {
        Check.argument(metric.kind() == MetricType.HISTOGRAM, "%s is a %s", metric.metric(), metric.kind());
        HistogramFamily family = histograms.get(metric);
        if (family == null) {
            family = new HistogramFamily(metric);
            histograms.put(metric, family);
            prometheus.register(family);
        }
        return family.getOrCreate(buckets, labelValues);
    }

    private static Tags tags(MetricsCatalog metric, MetricType kind, String... values) {
        Check.argument(metric.kind() == kind, "%s is a %s", metric.metric(), metric.kind());
        Check.argument(
                values.length == metric.labels().size(), "%s has the labels %s", metric.metric(), metric.labels());
        Tags tags = Tags.empty();
        for (int i = 0; i < values.length; i++) {
            tags = tags.and(metric.labels().get(i), values[i]);
        }
        return tags;
    }

    /**
     * Returns the content type for a scrape.
     *
     * @param accept the scraper's {@code Accept} header, or {@code null} if absent
     */
    public String contentType(String accept) {
        return formats.findWriter(accept).getContentType();
    }

    /** Writes every metric in the format that {@link #contentType} names. */
    public void scrape(String accept, OutputStream out) throws IOException {
        formats.findWriter(accept).write(out, prometheus.scrape());
    }

    /** Collects one series per member. A series disappears when its member is removed. */
    static final class PeerSeries extends CatalogCollector {
        private final Supplier<Map<String, Double>> byPeer;

        PeerSeries(MetricsCatalog definition, Supplier<Map<String, Double>> byPeer) {
            super(definition);
            this.byPeer = byPeer;
        }

        @Override
        public MetricSnapshot collect() {
            return definition.kind() == MetricType.COUNTER ? counter() : gauge();
        }

        private Labels labels(String peer) {
            return Labels.of(definition.labels().get(0), peer);
        }

        private MetricSnapshot counter() {
            CounterSnapshot.Builder snapshot =
                    CounterSnapshot.builder().name(definition.metric()).help(definition.help());
            byPeer.get()
                    .forEach((peer, value) -> snapshot.dataPoint(CounterDataPointSnapshot.builder()
                            .value(value)
                            .labels(labels(peer))
                            .build()));
            return snapshot.build();
        }

        private MetricSnapshot gauge() {
            GaugeSnapshot.Builder snapshot =
                    GaugeSnapshot.builder().name(definition.metric()).help(definition.help());
            byPeer.get()
                    .forEach((peer, value) -> snapshot.dataPoint(GaugeDataPointSnapshot.builder()
                            .value(value)
                            .labels(labels(peer))
                            .build()));
            return snapshot.build();
        }
    }

    /**
     * Preserves the catalog's metric names. Micrometer's convention strips {@code _total} from gauges, but the
     * runbook's alerts query gauges with that suffix.
     */
    static final class ExactNaming extends PrometheusNamingConvention {
        @Override
        public String name(String name, Meter.Type type, String baseUnit) {
            return name.startsWith("kvstore_") || name.startsWith("raftkv_") ? name : super.name(name, type, baseUnit);
        }
    }
}
