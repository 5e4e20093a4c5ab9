/**
 * Prometheus and Grafana for a cluster. {@link io.raftkv.ctl.feature.monitor.MonitoringFiles} are those of {@code
 * packaging/monitoring}, with the targets that the context names.
 */
package io.raftkv.ctl.feature.monitor;
