package io.raftkv.ctl.feature.backup;

import java.util.List;

/**
 * What sampled values said.
 *
 * @param sampled keys that were read from the restored agent
 * @param seed of their choice: the same one chooses them again
 * @param same with the revision and the bytes that the living cluster has
 * @param changedSince changed or deleted there since the backup
 * @param different keys with the same revision and other bytes: one of the two sides is damaged
 * @param notCompared why there was no comparison, or no further one; {@code null} when all were compared
 */
public record ValueComparisonResult(
        int sampled, long seed, int same, int changedSince, List<String> different, String notCompared) {
    public ValueComparisonResult {
        different = List.copyOf(different);
    }
}
