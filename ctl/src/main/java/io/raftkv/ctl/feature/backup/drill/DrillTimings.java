package io.raftkv.ctl.feature.backup.drill;

/**
 * The durations of a drill's phases.
 *
 * @param readMillis the time to verify and unpack the archive
 * @param startMillis the time until an agent was ready
 * @param restoreMillis their sum, which estimates a restore on a similar machine
 * @param proofMillis the time for the checks that only a drill performs
 */
public record DrillTimings(long readMillis, long startMillis, long restoreMillis, long proofMillis) {}
