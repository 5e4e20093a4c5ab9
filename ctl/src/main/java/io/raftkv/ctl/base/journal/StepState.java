package io.raftkv.ctl.base.journal;

import java.util.Optional;

/**
 * What the journal says of one step.
 *
 * @param mayHaveActed its action was begun at least once, and has not been rolled back since
 * @param beganMillis when the last action began
 * @param endedMillis when it was last known to be done, failed or undone
 * @param note an error, or what an undo remarked
 */
public record StepState(
        int number,
        String name,
        StepPhase progress,
        boolean mayHaveActed,
        Optional<Long> beganMillis,
        Optional<Long> endedMillis,
        Optional<String> note) {

    static StepState pending(int number, String name) {
        return new StepState(
                number, name, StepPhase.PENDING, false, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Whether an abort has to look at it. */
    public boolean isToBeUndone() {
        return mayHaveActed && progress != StepPhase.NOT_UNDONE;
    }

    /** Whether the journal says anything about it, even if it was only found to be done already. */
    public boolean isBegun() {
        return progress != StepPhase.PENDING && progress != StepPhase.UNDONE;
    }

    StepState intended(long atMillis) {
        return new StepState(
                number, name, StepPhase.INTENDED, true, Optional.of(atMillis), Optional.empty(), Optional.empty());
    }

    StepState done(boolean found, long atMillis) {
        return with(StepPhase.DONE, mayHaveActed, atMillis, found ? Optional.of("was already done") : Optional.empty());
    }

    StepState failed(String error, long atMillis) {
        return with(StepPhase.FAILED, mayHaveActed, atMillis, Optional.of(error));
    }

    StepState undone(boolean undone, Optional<String> remark, long atMillis) {
        return with(undone ? StepPhase.UNDONE : StepPhase.NOT_UNDONE, !undone, atMillis, remark);
    }

    private StepState with(StepPhase next, boolean acted, long atMillis, Optional<String> newNote) {
        return new StepState(number, name, next, acted, beganMillis, Optional.of(atMillis), newNote);
    }
}
