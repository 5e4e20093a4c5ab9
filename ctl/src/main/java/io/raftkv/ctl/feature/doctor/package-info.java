/**
 * Implements {@code raftkvctl doctor}, which reports a cluster's problems with evidence and remedies.
 *
 * <p>{@link io.raftkv.ctl.feature.doctor.FactCollector} queries agents and hosts under one deadline, and
 * {@link io.raftkv.ctl.feature.doctor.ClusterChecks} evaluates the results. A check whose input is missing reports
 * nothing. {@link io.raftkv.ctl.service.diagnosis.Diagnosis} then orders all findings and chooses their remedies.
 */
package io.raftkv.ctl.feature.doctor;
