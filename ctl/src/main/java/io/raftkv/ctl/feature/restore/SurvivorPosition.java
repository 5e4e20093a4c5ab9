package io.raftkv.ctl.feature.restore;

/**
 * How far the chosen member reaches.
 *
 * @param exact whether its files were read, rather than its running agent asked
 * @param reach in words
 * @param keyCount {@code null} when not known
 * @param uncertain entries from here on were never known to be committed; {@code null} for none, or when not known
 */
record SurvivorPosition(boolean exact, long index, String reach, Long keyCount, Long uncertain) {}
