/**
 * A cluster as an operator sees it, and the right to change it.
 *
 * <p>{@link io.raftkv.ctl.base.cluster.ClusterProbe} asks every node in parallel, each with its own deadline; what does not
 * answer is a part of the status and not an error. {@link io.raftkv.ctl.base.cluster.ClusterStatus} is the answer, {@code
 * Diagnosis} judges it: a pure function. {@link io.raftkv.ctl.base.cluster.HeldLease} is taken before the first change of a
 * procedure, renewed on a thread of its own, named with every change, and given back at the end; the agents decide who
 * has it (see {@code POST /admin/lease} in {@code agent/docs/api.md}).
 *
 * <p>Procedures work on a {@link io.raftkv.ctl.base.cluster.Cluster} and each {@link io.raftkv.ctl.base.cluster.ManagedNode} of it, and wait
 * with {@link io.raftkv.ctl.base.cluster.Timeouts}. Knows no command.
 */
package io.raftkv.ctl.base.cluster;
