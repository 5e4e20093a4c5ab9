/**
 * {@code raftkvctl timeline}: what happened, as one story.
 *
 * <p>{@code Inquiry} asks the nodes, this user's trail and Prometheus. {@code Story} turns their answers into entries,
 * and {@code TimelineReport} prints those. Only the first has side effects.
 *
 * <p>Invariants: every time in a story is by this machine's clock. A failure is never folded into an operation. What
 * could not be read is named. No text of a log is parsed.
 */
package io.raftkv.ctl.feature.timeline;
