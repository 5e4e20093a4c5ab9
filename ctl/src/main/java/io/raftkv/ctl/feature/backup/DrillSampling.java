package io.raftkv.ctl.feature.backup;

/**
 * How many values to look at.
 *
 * @param seed of the choice among all keys
 */
public record DrillSampling(int size, long seed) {}
