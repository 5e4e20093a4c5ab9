package io.raftkv.ctl.feature.timeline;

import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationOutcome;
import io.raftkv.ctl.base.journal.StepPhase;
import io.raftkv.ctl.base.journal.StepState;
import java.util.Optional;

/** Describes an operation's outcome from its record. */
record RecordedOutcome(KnownOperation known) {
    boolean isCompleted() {
        return known.operation()
                .ended()
                .filter(end -> end.as() == OperationOutcome.DONE)
                .isPresent();
    }

    /** Returns whether the operation has completed or is still running. */
    boolean isNormal() {
        return isCompleted() || (known.isUnfinished() && !known.isInterrupted());
    }

    String describe() {
        Operation operation = known.operation();
        if (known.isUnfinished()) {
            return (known.isInterrupted() ? "not finished: interrupted" : "still running") + position();
        }
        JournalRecord.Ended end = operation.ended().orElseThrow();
        return switch (end.as()) {
            case DONE -> "completed";
            case FAILED -> "abandoned" + position();
            case ABORTED ->
                (operation.aborting() ? describeRollback() : "aborted")
                        + (end.remark() == null ? "" : ": " + end.remark());
        };
    }

    private String describeRollback() {
        int kept = known.operation().notUndone().size();
        return "rolled back" + (kept == 0 ? "" : " except for " + TimelineEntry.pluralize(kept, "step"));
    }

    /** Names the step that failed, or else the first step that is not done. */
    private String position() {
        Operation operation = known.operation();
        Optional<StepState> failed = operation.steps().stream()
                .filter(step -> step.progress() == StepPhase.FAILED)
                .findFirst();
        Optional<StepState> current = failed.or(() -> operation.steps().stream()
                .filter(step -> !operation.aborting() && step.progress() != StepPhase.DONE)
                .findFirst());
        return (operation.aborting() ? " in its rollback" : "")
                + current.map(step -> " at step " + step.number() + " of "
                                + operation.steps().size() + " (" + step.description() + ")")
                        .orElse("")
                + failed.map(step -> ", which failed"
                                + step.note().map(error -> ": " + error).orElse(""))
                        .orElse("");
    }
}
