/**
 * Implements {@code raftkvctl timeline}, which shows a cluster's events in chronological order.
 *
 * <p>{@link TimelineCollector} queries the nodes, this user's audit log and Prometheus. {@link TimelineBuilder} turns the
 * results into entries, and {@link TimelineFormatter} formats them. Only the first has side effects.
 *
 * <p>Invariants: all times are adjusted to the local clock. A failure is never merged into an operation. Missing data
 * is reported. Log text is never parsed.
 */
package io.raftkv.ctl.feature.timeline;
