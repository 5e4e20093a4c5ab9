/** The recorded results of backup runs and drills, and the metrics file that reports them to Prometheus. */
package io.raftkv.ctl.service.repository.monitoring;
