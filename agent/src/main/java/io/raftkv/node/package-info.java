/**
 * The client services and lifecycle of a running node.
 *
 * <p>Watches are in {@code node.watch}; sessions and key expiry are in {@code node.expiry}.
 *
 * <p>The {@code http} package calls {@link io.raftkv.node.KvService} and {@link io.raftkv.node.NodeService}, and
 * {@link io.raftkv.node.RunningNode} assembles the components. Membership is handled in {@code node.member} and startup
 * checks in {@code node.bootstrap}; neither depends on this package. Callers must not block the threads that complete
 * the returned futures.
 */
package io.raftkv.node;
