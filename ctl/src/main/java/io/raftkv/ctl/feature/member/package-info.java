/**
 * Commands that add, remove, rebuild and replace members, and transfer leadership.
 *
 * <p>{@link io.raftkv.ctl.feature.member.MemberChangePlanner} inspects the cluster and its hosts to plan a change.
 * {@link io.raftkv.ctl.feature.member.MemberChangeSteps} turns the plan into steps that act on the
 * {@link io.raftkv.ctl.base.cluster.Cluster} and each {@link io.raftkv.ctl.base.cluster.ManagedNode}.
 * {@link io.raftkv.ctl.feature.member.NodeProvisioner} configures a new host.
 *
 * <p>Invariants: a new node becomes a voter before any node leaves; a host is wiped only after no member lists its
 * node; data is set aside unless deletion is requested; a rebuilt node starts with a data directory that can only join,
 * never bootstrap; and secrets pass between hosts only through this process's memory.
 */
package io.raftkv.ctl.feature.member;
