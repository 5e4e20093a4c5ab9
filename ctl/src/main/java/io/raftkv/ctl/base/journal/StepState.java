package io.raftkv.ctl.base.journal;

import io.raftkv.api.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A step's state as recorded in the journal.
 *
 * @param mayHaveActed whether the action was started at least once and has not been rolled back since
 * @param beganMillis the time at which the last action began
 * @param endedMillis the time at which the step was last recorded as done, failed or undone
 * @param note an error message, or a remark from the undo
 */
public record StepState(
        int number,
        String name,
        String description,
        StepPhase progress,
        boolean mayHaveActed,
        Optional<Long> beganMillis,
        Optional<Long> endedMillis,
        Optional<String> note) {

    static StepState pending(int number, String name, String description) {
        return new StepState(
                number,
                name,
                description,
                StepPhase.PENDING,
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns whether an abort must undo this step. */
    public boolean isToBeUndone() {
        return mayHaveActed && progress != StepPhase.NOT_UNDONE;
    }

    /** Returns whether the step has been reached and not undone, even if it needed no action. */
    public boolean isBegun() {
        return progress != StepPhase.PENDING && progress != StepPhase.UNDONE;
    }

    /** Returns the records that add the progress of another copy of this step. */
    List<JournalRecord> missingRecords(StepState other) {
        List<JournalRecord> records = new ArrayList<>();
        if (progress == StepPhase.UNDONE || progress == StepPhase.NOT_UNDONE) {
            return records;
        }
        if (beganMillis.isEmpty()) {
            other.beganMillis.ifPresent(at -> records.add(new JournalRecord.Intended(number, at)));
        }
        long at = other.endedMillis.orElse(0L);
        boolean newer = !records.isEmpty()
                || progress == StepPhase.PENDING
                || at > endedMillis.or(() -> beganMillis).orElse(0L);
        switch (other.progress) {
            case UNDONE, NOT_UNDONE ->
                records.add(new JournalRecord.Undone(
                        number, other.progress == StepPhase.UNDONE, other.note.orElse(null), at));
            case DONE -> {
                if (newer) {
                    records.add(new JournalRecord.Done(number, other.note.isPresent(), at));
                }
            }
            case FAILED -> {
                if (newer) {
                    records.add(new JournalRecord.Failed(number, other.note.orElse(""), ExitCode.FAILURE.value(), at));
                }
            }
            case PENDING, INTENDED -> {}
        }
        return records;
    }

    StepState intended(long atMillis) {
        return new StepState(
                number,
                name,
                description,
                StepPhase.INTENDED,
                true,
                Optional.of(atMillis),
                Optional.empty(),
                Optional.empty());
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
        return new StepState(number, name, description, next, acted, beganMillis, Optional.of(atMillis), newNote);
    }
}
