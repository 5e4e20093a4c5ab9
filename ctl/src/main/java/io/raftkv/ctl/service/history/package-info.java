/**
 * Fetches and analyzes node histories. {@link io.raftkv.ctl.service.history.HistoryClient} returns a
 * {@link io.raftkv.ctl.service.history.NodeHistory} for each node. {@link io.raftkv.ctl.service.history.Baseline}
 * determines normal levels, {@link io.raftkv.ctl.service.history.FindingStartTimeEstimator} determines when a fault began, and
 * {@link io.raftkv.ctl.service.history.CapacityForecast} predicts when a disk or heap will be full. Used by
 * {@code doctor}, {@code status}, {@code timeline}, {@code report} and {@code support bundle}.
 */
package io.raftkv.ctl.service.history;
