/**
 * Who belongs to the cluster, who leads it, who may change it, and when this node must be silent.
 *
 * <p>{@link io.raftkv.node.member.ClusterService} and {@link io.raftkv.node.cluster.LeaseService} are what {@code http}
 * calls. Everything that a leader does about its cluster runs on the one thread of {@link
 * io.raftkv.node.cluster.LeaderExecutor}. Agents learn of each other through {@link io.raftkv.node.member.HelloHandler};
 * what they learn may close the {@link io.raftkv.node.cluster.ServingGate} for good, which is the work of {@link
 * io.raftkv.node.fencing.NodeFencer}. {@link io.raftkv.node.fencing.MatchIndexRecorder} gives old copies of a disk away.
 */
package io.raftkv.node.member;
