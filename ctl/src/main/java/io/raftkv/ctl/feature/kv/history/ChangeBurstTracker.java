package io.raftkv.ctl.feature.kv.history;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the changes that a user most likely wants to undo. It uses bounded memory and sees every change, because a
 * burst can be longer than the displayed history.
 */
final class ChangeBurstTracker {
    private final BurstDetector changes = new BurstDetector();
    /** Finds a mass deletion even if other keys are written without a pause. */
    private final BurstDetector deletions = new BurstDetector();

    private Optional<ChangeBurst> lastChange = Optional.empty();
    private int gaps;
    private long totalDeletions;
    private boolean anyExpired;

    void addGap() {
        gaps++;
    }

    /** @param before empty if the change predates the available history */
    void add(KeyEvent event, Optional<UndoPoint> before) {
        anyExpired |= event.cause() != null;
        if (event.cause() != null || event.isEarlier()) {
            return;
        }
        // A change without an index happened within the last gap.
        ChangeBurst change = ChangeBurst.of(event, before.orElseThrow(), event.index() == null ? gaps - 1 : gaps);
        changes.add(change);
        if (event.replaced()) {
            lastChange = Optional.of(change);
        }
        if (event.isDeletion()) {
            deletions.add(change);
            totalDeletions++;
        }
    }

    /** Returns the distinct bursts to offer, with their names. Repeated changes to one key are undone one at a time. */
    Map<ChangeBurst, String> bursts() {
        changes.endRun();
        deletions.endRun();
        Map<ChangeBurst, String> bursts = new LinkedHashMap<>();
        // If a burst is mostly one mass deletion, the rest is probably other clients' writes, which the first hint must
        // keep.
        long largest = changes.largest().map(ChangeBurst::changes).orElse(0L);
        deletions
                .largest()
                .filter(burst -> burst.changes() < largest && 2 * burst.changes() > largest)
                .ifPresent(burst -> bursts.put(burst, "the largest burst of deletions"));
        changes.largest().ifPresent(burst -> bursts.put(burst, "the largest burst"));
        deletions.largest().ifPresent(burst -> bursts.putIfAbsent(burst, "the largest burst of deletions"));
        deletions.lastOfSeveralKeys().ifPresent(burst -> bursts.putIfAbsent(burst, "the last burst of deletions"));
        changes.last()
                .filter(ChangeBurst::severalKeys)
                .or(() -> lastChange)
                .ifPresent(burst -> bursts.putIfAbsent(
                        burst,
                        burst.severalKeys()
                                ? "the last burst"
                                : "the last change" + (anyExpired ? " by a client" : "")));
        return bursts;
    }

    /** Returns a lower bound for the number of deletions outside {@link #bursts}, which may overlap. */
    long otherDeletions() {
        return totalDeletions
                - bursts().keySet().stream().mapToLong(ChangeBurst::deletions).sum();
    }

    boolean hasGapSince(ChangeBurst burst) {
        return burst.gapsBefore() < gaps;
    }
}
