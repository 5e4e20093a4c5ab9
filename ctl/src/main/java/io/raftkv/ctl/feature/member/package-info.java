/**
 * Who belongs to a cluster: nodes that join, leave, begin anew or take another's place, and who leads.
 *
 * <p>{@link io.raftkv.ctl.feature.member.MemberChangePlanner} looks at cluster and machines and says what has to be done;
 * {@link io.raftkv.ctl.feature.member.MemberChangeSteps} makes the steps of that, which change the
 * {@link io.raftkv.ctl.base.cluster.Cluster} and each {@link io.raftkv.ctl.base.cluster.ManagedNode}; {@link
 * io.raftkv.ctl.feature.member.NodeSetup} is what a new machine gets besides.
 *
 * <p>Invariants: who comes has its vote before anybody leaves; a machine is wiped only when no member lists its node; data
 * is set aside, and deleted only on demand; an agent that begins anew finds a directory with which it can join and never
 * found; secrets pass from machine to machine through the memory of this process only.
 */
package io.raftkv.ctl.feature.member;
