/**
 * Keys that expire, and sessions. What ends when is decided by the leader alone, on its {@link
 * io.raftkv.node.expiry.ServiceClock}; the end itself is a command in the log, so all nodes agree about it.
 *
 * <p>{@link io.raftkv.node.expiry.ExpiryState} follows the state on every node. {@link io.raftkv.node.expiry.RaftSessionService} serves
 * clients, and {@link io.raftkv.node.expiry.ExpiryScheduler} ends what is due. What clients see: {@code agent/docs/sessions.md}.
 */
package io.raftkv.node.expiry;
