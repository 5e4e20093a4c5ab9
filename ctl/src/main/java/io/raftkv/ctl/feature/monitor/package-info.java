/**
 * Sets up Prometheus and Grafana for a cluster. {@link io.raftkv.ctl.feature.monitor.MonitoringFiles} provides the
 * files from {@code packaging/monitoring}, with the context's nodes as scrape targets.
 */
package io.raftkv.ctl.feature.monitor;
