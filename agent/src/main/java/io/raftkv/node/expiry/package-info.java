/**
 * Key expiry and sessions. Only the leader decides when they expire, using its
 * {@link io.raftkv.node.expiry.ServiceClock}. Each expiry is a log command, so all nodes agree on it.
 *
 * <p>{@link io.raftkv.node.expiry.ExpiryTracker} tracks the state on every node,
 * {@link io.raftkv.node.expiry.RaftSessionService} serves clients, and {@link io.raftkv.node.expiry.ExpiryScheduler}
 * expires due keys and sessions. See {@code agent/docs/sessions.md} for the client-visible behavior.
 */
package io.raftkv.node.expiry;
