/**
 * Provides the operator's view of a cluster and the lease that is required to change it.
 *
 * <p>{@link io.raftkv.ctl.base.cluster.ClusterProbe} queries all nodes in parallel, each with its own deadline. An
 * unreachable node is part of the status, not an error. The result is a
 * {@link io.raftkv.ctl.base.cluster.ClusterStatus}, which {@code ClusterHealthEvaluator} evaluates as a pure function.
 * A {@link io.raftkv.ctl.base.cluster.HeldLease} is acquired before a procedure's first change, renewed on a dedicated
 * thread, sent with every change and released at the end. The agents decide who holds the lease (see
 * {@code POST /admin/lease} in {@code agent/docs/openapi.yaml}).
 *
 * <p>Procedures operate on a {@link io.raftkv.ctl.base.cluster.Cluster} and each
 * {@link io.raftkv.ctl.base.cluster.ManagedNode} in it, and wait using {@link io.raftkv.ctl.base.cluster.Timeouts}.
 * This package does not depend on any command.
 */
package io.raftkv.ctl.base.cluster;
