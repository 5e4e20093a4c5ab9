/**
 * Cluster membership, leadership, the operation lease and node fencing.
 *
 * <p>The {@code http} package calls {@link io.raftkv.node.member.ClusterService} and
 * {@link io.raftkv.node.cluster.LeaseService}. The leader's cluster management runs on the single thread of
 * {@link io.raftkv.node.cluster.LeaderExecutor}. Agents exchange hellos through
 * {@link io.raftkv.node.member.HelloHandler}. Based on the responses, {@link io.raftkv.node.fencing.NodeFencer} may
 * close the {@link io.raftkv.node.cluster.ServingGate} permanently. {@link io.raftkv.node.fencing.MatchIndexRecorder}
 * exposes stale data directories.
 */
package io.raftkv.node.member;
