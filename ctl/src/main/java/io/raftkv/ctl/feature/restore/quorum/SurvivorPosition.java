package io.raftkv.ctl.feature.restore.quorum;

/**
 * The log position of the survivor that a cluster is recovered from.
 *
 * @param exact whether the values come from its files rather than its running agent
 * @param reach the position formatted for display
 * @param keyCount {@code null} if unknown
 * @param uncertain the first index not known to be committed; {@code null} if there is none or it is unknown
 */
record SurvivorPosition(boolean exact, long index, String reach, Long keyCount, Long uncertain) {}
