package io.raftkv.snapshot;

import java.util.List;
import java.util.Optional;

/**
 * The snapshot selected at startup.
 *
 * @param chosen empty if no snapshot is usable, in which case {@code others} has the reasons
 * @param broughtIn whether an operator imported the snapshot, in which case it was fully verified
 * @param others the remaining snapshots, each with its rejection reason, if any
 */
public record SnapshotSelection(Optional<PublishedSnapshot> chosen, boolean broughtIn, List<SnapshotCandidate> others) {
    public SnapshotSelection {
        others = List.copyOf(others);
    }
}
