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
 * All metrics of one agent. The recorders for the agent's parts are created here, with every series at 0. Other figures
 * are registered with a supplier. Safe for any thread.
 */
public final class Metrics {
    private final PrometheusRegistry prometheus = new PrometheusRegistry();
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, prometheus, Clock.SYSTEM);
    private final ExpositionFormats formats = ExpositionFormats.init();
    private final Map<MetricsCatalog, HistogramFamily> histograms = new EnumMap<>(MetricsCatalog.class);

    // Micrometer refers to the objects behind function counters weakly: somebody must hold them.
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

    /** What a histogram holds now. */
    public synchronized HistogramCounts bucketCounts(MetricsCatalog metric, String... labelValues) {
        return histograms.get(metric).bucketCounts(labelValues);
    }

    /** A counter, at 0. */
    public LongAdder counter(MetricsCatalog metric, String... labelValues) {
        LongAdder adder = new LongAdder();
        strongReferences.add(adder);
        counter(metric, adder::sum, labelValues);
        return adder;
    }

    /** A counter whose value is kept elsewhere. */
    public void counter(MetricsCatalog metric, LongSupplier value, String... labelValues) {
        strongReferences.add(value);
        FunctionCounter.builder(metric.metric(), value, LongSupplier::getAsLong)
                .description(metric.help())
                .tags(tags(metric, PrometheusMetricKind.COUNTER, labelValues))
                .register(registry);
    }

    /** A gauge, read at each scrape. */
    public void gauge(MetricsCatalog metric, Supplier<Number> value, String... labelValues) {
        Gauge.builder(metric.metric(), value)
                .description(metric.help())
                .tags(tags(metric, PrometheusMetricKind.GAUGE, labelValues))
                .register(registry);
    }

    /** A gauge or a counter with one series per member, read at each scrape. */
    public void perPeer(MetricsCatalog metric, Supplier<Map<String, Double>> byPeer) {
        prometheus.register(new PeerSeries(metric, byPeer));
    }

    /** A histogram, at 0; a second call with the same label values returns the first one's. */
    synchronized AdderHistogram histogram(MetricsCatalog metric, HistogramBuckets buckets, String... labelValues) {
        Check.argument(metric.kind() == PrometheusMetricKind.HISTOGRAM, "%s is a %s", metric.metric(), metric.kind());
        HistogramFamily family = histograms.get(metric);
        if (family == null) {
            family = new HistogramFamily(metric);
            histograms.put(metric, family);
            prometheus.register(family);
        }
        return family.getOrCreate(buckets, labelValues);
    }

    private static Tags tags(MetricsCatalog metric, PrometheusMetricKind kind, String... values) {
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
     * The content type that a scraper gets.
     *
     * @param accept its {@code Accept} header, {@code null} for none
     */
    public String contentType(String accept) {
        return formats.findWriter(accept).getContentType();
    }

    /** Writes every metric in the format that {@link #contentType} names. */
    public void scrape(String accept, OutputStream out) throws IOException {
        formats.findWriter(accept).write(out, prometheus.scrape());
    }

    /** One series per member, which disappears when the member is removed. */
    static final class PeerSeries extends CatalogCollector {
        private final Supplier<Map<String, Double>> byPeer;

        PeerSeries(MetricsCatalog definition, Supplier<Map<String, Double>> byPeer) {
            super(definition);
            this.byPeer = byPeer;
        }

        @Override
        public MetricSnapshot collect() {
            return definition.kind() == PrometheusMetricKind.COUNTER ? counter() : gauge();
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
     * Leaves our names as the catalogue writes them. Micrometer's own convention drops {@code _total} from gauges, and
     * the runbook's alerts ask for gauges that have it.
     */
    static final class ExactNaming extends PrometheusNamingConvention {
        @Override
        public String name(String name, Meter.Type type, String baseUnit) {
            return name.startsWith("kvstore_") || name.startsWith("raftkv_") ? name : super.name(name, type, baseUnit);
        }
    }
}
