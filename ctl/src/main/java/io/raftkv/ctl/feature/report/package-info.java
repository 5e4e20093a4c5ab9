/**
 * {@code raftkvctl report}: the regular maintenance of a cluster. {@link io.raftkv.ctl.feature.report.ReportCollector} collects the facts, the
 * checks judge them, and the result is printed or drawn. Only the first step asks anybody or reads a clock.
 */
package io.raftkv.ctl.feature.report;
