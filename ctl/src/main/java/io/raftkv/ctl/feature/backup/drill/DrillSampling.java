package io.raftkv.ctl.feature.backup.drill;

/**
 * The size and seed of the key sample that a drill compares.
 *
 * @param seed the random seed for selecting keys
 */
public record DrillSampling(int size, long seed) {}
