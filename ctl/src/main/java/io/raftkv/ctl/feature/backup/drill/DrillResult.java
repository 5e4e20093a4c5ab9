package io.raftkv.ctl.feature.backup.drill;

/**
 * The result of a completed test restore.
 *
 * @param index the index of the last restored entry
 * @param keyCount the key count at that index
 * @param stateHash the hash of all keys at that index
 */
public record DrillResult(
        String clusterId,
        long index,
        long stampMillis,
        long keyCount,
        String stateHash,
        ValueComparisonResult values,
        DrillTimings times) {}
