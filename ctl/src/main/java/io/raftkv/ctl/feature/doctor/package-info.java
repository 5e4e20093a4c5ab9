/**
 * Implements {@code raftkvctl doctor}, which reports a cluster's problems with evidence and remedies.
 *
 * <p>{@link io.raftkv.ctl.feature.doctor.ClusterFacts} queries agents and hosts, each with a timeout.
 * {@link io.raftkv.ctl.feature.doctor.AgentChecks}, {@link io.raftkv.ctl.feature.doctor.HostChecks} and
 * {@link io.raftkv.ctl.feature.doctor.ClusterChecks} evaluate the results. A check whose input is missing reports
 * nothing. {@link io.raftkv.ctl.feature.doctor.HistoryChecks} then adds findings from node history, and
 * {@link io.raftkv.ctl.service.diagnosis.Diagnosis} orders all findings and chooses their remedies. Each
 * {@link io.raftkv.ctl.feature.doctor.DoctorFinding} refers to a runbook.
 */
package io.raftkv.ctl.feature.doctor;
