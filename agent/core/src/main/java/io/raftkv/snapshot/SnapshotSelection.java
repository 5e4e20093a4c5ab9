package io.raftkv.snapshot;

import java.util.List;
import java.util.Optional;

/**
 * The snapshot that a start uses.
 *
 * @param chosen absent when there is none that may be used; then {@code others} says why
 * @param broughtIn whether an operator put it there, in which case every byte of it was verified
 * @param others the unused ones, with the reason if there is one
 */
public record SnapshotSelection(Optional<PublishedSnapshot> chosen, boolean broughtIn, List<SnapshotCandidate> others) {
    public SnapshotSelection {
        others = List.copyOf(others);
    }
}
