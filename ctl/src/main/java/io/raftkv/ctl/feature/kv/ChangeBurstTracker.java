package io.raftkv.ctl.feature.kv;

import io.raftkv.ctl.feature.kv.KeyHistoryBuffer.KeyEvent;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the changes that a user most likely wants to undo. It uses constant memory and sees every change, because a
 * burst can be longer than the displayed history.
 */
final class ChangeBurstTracker {
    // Each of these is null until there is such a change.
    private ChangeBurst overwrites;
    private ChangeBurst deletions;
    private ChangeBurst largestDeletions;
    private ChangeBurst lastMassDeletions;
    private ChangeBurst latest;
    private ChangeBurst lastChange;

    private long totalDeletions;
    private boolean writtenSinceDeletion;
    private boolean anyExpired;

    /** @param before empty if the change predates the available history */
    void add(KeyEvent event, Optional<UndoPoint> before) {
        boolean isPut = event.change().equals("put");
        writtenSinceDeletion |= isPut;
        anyExpired |= event.cause() != null;
        if (!event.replaced() || event.cause() != null || event.isEarlier()) {
            return;
        }
        lastChange = ChangeBurst.of(event, before.orElseThrow());
        if (isPut) {
            overwrites = overwrites == null ? lastChange : overwrites.followedBy(lastChange, false);
            latest = overwrites;
            return;
        }
        deletions = deletions == null ? lastChange : deletions.followedBy(lastChange, writtenSinceDeletion);
        latest = deletions;
        writtenSinceDeletion = false;
        totalDeletions++;
        if (deletions.severalKeys()) {
            lastMassDeletions = deletions;
            if (largestDeletions == null || deletions.changes() >= largestDeletions.changes()) {
                largestDeletions = deletions;
            }
        }
    }

    /**
     * Returns the largest and the last deletion of several keys, followed by the last change. Repeated changes to a
     * single key are undone one at a time.
     */
    List<ChangeBurst> bursts() {
        return Stream.of(largestDeletions, lastMassDeletions, latest)
                .filter(Objects::nonNull)
                .distinct()
                .map(burst -> burst.severalKeys() ? burst : lastChange)
                .toList();
    }

    /** Returns the number of deletions that are not part of {@link #bursts}. */
    long otherDeletions() {
        return totalDeletions
                - bursts().stream()
                        .filter(burst -> !burst.isOverwrite())
                        .mapToLong(ChangeBurst::changes)
                        .sum();
    }

    boolean anyExpired() {
        return anyExpired;
    }
}
