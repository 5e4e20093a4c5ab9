package io.raftkv.ctl.feature.backup.drill;

import java.util.List;

/**
 * The result of comparing sampled values with the live cluster.
 *
 * @param sampled the number of keys read from the restored agent
 * @param seed the random seed, which reproduces the sample
 * @param same the number of keys with the same revision and value in the live cluster
 * @param changedSince the number of keys changed or deleted since the backup
 * @param different the keys with the same revision but a different value, which means that one side is corrupt
 * @param notCompared why the comparison was skipped or stopped early, or {@code null} if all keys were compared
 */
public record ValueComparisonResult(
        int sampled, long seed, int same, int changedSince, List<String> different, String notCompared) {
    public ValueComparisonResult {
        different = List.copyOf(different);
    }
}
