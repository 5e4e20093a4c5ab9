package io.raftkv.ctl.feature.backup;

/**
 * A restore that was proven.
 *
 * @param index of the last entry that came back
 * @param keyCount at that entry
 * @param stateHash at that entry, of every key
 */
public record DrillResult(
        String clusterId,
        long index,
        long stampMillis,
        long keyCount,
        String stateHash,
        ValueComparisonResult values,
        DrillTimings times) {}
