package io.raftkv.ctl.feature.backup;

/**
 * How long it took.
 *
 * @param readMillis to verify the archive and to unpack it
 * @param startMillis until an agent served it
 * @param restoreMillis both: what a restore takes on a machine like this one
 * @param proofMillis what only a drill does
 */
public record DrillTimings(long readMillis, long startMillis, long restoreMillis, long proofMillis) {}
