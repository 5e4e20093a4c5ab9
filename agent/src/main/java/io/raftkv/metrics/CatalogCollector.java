package io.raftkv.metrics;

import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.MetricType;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import java.util.Set;

/** A base class for Prometheus collectors that take their metadata from the metrics catalog. */
abstract class CatalogCollector implements Collector {
    final MetricsCatalog definition;

    CatalogCollector(MetricsCatalog definition) {
        this.definition = definition;
    }

    @Override
    public String getPrometheusName() {
        return definition.metric();
    }

    @Override
    public MetricType getMetricType() {
        return definition.kind();
    }

    @Override
    public Set<String> getLabelNames() {
        return Set.copyOf(definition.labels());
    }

    @Override
    public MetricMetadata getMetadata() {
        return new MetricMetadata(definition.metric(), definition.help());
    }
}
