/**
 * The metrics catalog and recorders, using the runbook's exact metric names. This is a leaf package: other packages
 * register suppliers and call its recorders.
 */
package io.raftkv.metrics;
