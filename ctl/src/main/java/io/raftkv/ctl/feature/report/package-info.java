/**
 * Implements {@code raftkvctl report}, the routine maintenance checklist.
 * {@link io.raftkv.ctl.feature.report.ReportCollector} collects the data, the checks evaluate it, and the result is
 * rendered as text or HTML. Only collection queries external sources or reads a clock.
 */
package io.raftkv.ctl.feature.report;
