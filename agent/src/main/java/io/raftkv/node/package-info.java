/**
 * One running node: what it does for its clients, and how it comes to life.
 *
 * <p>Watches are in {@code node.watch}; sessions, and keys that expire, in {@code node.expiry}.
 *
 * <p>{@link io.raftkv.node.KvService} and {@link io.raftkv.node.NodeService} are what {@code http} calls;
 * {@link io.raftkv.node.RunningNode} puts the parts together. Who belongs to the cluster is the matter of {@code
 * node.member}, what the first lines of a start decide that of {@code node.start}; both know nothing of this package.
 * Callers must not block on the threads that complete returned futures.
 */
package io.raftkv.node;
