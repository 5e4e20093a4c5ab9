package io.raftkv.metrics;

/** The Prometheus type of a metric. */
public enum PrometheusMetricKind {
    COUNTER,
    GAUGE,
    HISTOGRAM
}
