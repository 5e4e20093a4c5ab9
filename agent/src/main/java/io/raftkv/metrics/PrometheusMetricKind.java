package io.raftkv.metrics;

/** Prometheus' types. */
public enum PrometheusMetricKind {
    COUNTER,
    GAUGE,
    HISTOGRAM
}
