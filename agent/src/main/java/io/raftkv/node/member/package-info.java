/**
 * Membership changes, leadership transfer and the hellos that members exchange.
 *
 * <p>The {@code http.endpoint} package calls {@link io.raftkv.node.member.ClusterService}. The leader's cluster
 * management runs on the single thread of {@link io.raftkv.node.cluster.LeaderExecutor}. Agents exchange hellos through
 * {@link io.raftkv.node.member.HelloHandler}. Based on the responses, {@link io.raftkv.node.fencing.NodeFencer} may
 * close the {@link io.raftkv.node.cluster.ServingGate} permanently.
 */
package io.raftkv.node.member;
