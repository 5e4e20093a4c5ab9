/**
 * {@code raftkvctl doctor}: what is wrong with a cluster, how that was seen, and what to do about it.
 *
 * <p>{@link io.raftkv.ctl.feature.doctor.ClusterFacts} asks agents and hosts, each for a bounded time. {@link
 * io.raftkv.ctl.feature.doctor.AgentChecks}, {@link io.raftkv.ctl.feature.doctor.HostChecks} and {@link
 * io.raftkv.ctl.feature.doctor.ClusterChecks} judge what they said; a check that lacks its evidence says nothing. {@link
 * io.raftkv.ctl.feature.doctor.HistoryChecks} then adds what follows from the nodes' past. Each {@link
 * io.raftkv.ctl.feature.doctor.DoctorFinding} names a page of the runbooks.
 */
package io.raftkv.ctl.feature.doctor;
