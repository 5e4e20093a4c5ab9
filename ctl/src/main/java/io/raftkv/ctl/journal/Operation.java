package io.raftkv.ctl.journal;

import com.fasterxml.jackson.annotation.JsonValue;
import io.raftkv.api.ExitCode;
import io.raftkv.check.Check;
import io.raftkv.ctl.journal.JournalRecord.AbortBegun;
import io.raftkv.ctl.journal.JournalRecord.Begun;
import io.raftkv.ctl.journal.JournalRecord.Done;
import io.raftkv.ctl.journal.JournalRecord.Ended;
import io.raftkv.ctl.journal.JournalRecord.Failed;
import io.raftkv.ctl.journal.JournalRecord.Intended;
import io.raftkv.ctl.journal.JournalRecord.Resumed;
import io.raftkv.ctl.journal.JournalRecord.Undone;
import io.raftkv.ctl.journal.Operation.StepState;
import io.raftkv.ctl.output.CtlException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * What a journal says of its operation. A value: each record makes the next one.
 *
 * @param aborting whether the operation can only be rolled back from now on
 * @param lastMillis time of the last record
 */
public record Operation(Begun begun, List<StepState> steps, boolean aborting, Optional<Ended> ended, long lastMillis) {
    public Operation {
        steps = List.copyOf(steps);
    }

    /** @throws IllegalArgumentException when the records are no journal */
    static Operation of(List<JournalRecord> records) {
        Check.argument(
                !records.isEmpty() && records.get(0) instanceof Begun, "a journal must start with a 'begun' record");
        Operation operation = begin((Begun) records.get(0));
        for (JournalRecord record : records.subList(1, records.size())) {
            operation = operation.with(record);
        }
        return operation;
    }

    private static Operation begin(Begun begun) {
        List<StepState> steps = new ArrayList<>();
        for (String name : begun.steps()) {
            steps.add(StepState.pending(steps.size() + 1, name));
        }
        return new Operation(begun, steps, false, Optional.empty(), begun.atMillis());
    }

    Operation with(JournalRecord record) {
        Check.argument(ended.isEmpty(), "no record may follow the 'ended' record");
        long at = record.atMillis();
        if (record instanceof Intended intended) {
            return changed(step(intended.step()).intended(at), at);
        } else if (record instanceof Done done) {
            return changed(step(done.step()).done(done.found(), at), at);
        } else if (record instanceof Failed failed) {
            return changed(step(failed.step()).failed(failed.error(), at), at);
        } else if (record instanceof Undone undone) {
            Check.argument(aborting, "a step is undone before the 'abort_begun' record");
            Optional<String> remark = Optional.ofNullable(undone.remark());
            return changed(step(undone.step()).undone(undone.undone(), remark, at), at);
        } else if (record instanceof AbortBegun) {
            return new Operation(begun, steps, true, ended, at);
        } else if (record instanceof Ended end) {
            return new Operation(begun, steps, aborting, Optional.of(end), at);
        }
        Check.argument(record instanceof Resumed, "the 'begun' record must be the first record");
        return new Operation(begun, steps, aborting, ended, at);
    }

    private StepState step(int number) {
        Check.argument(
                number >= 1 && number <= steps.size(),
                "there is no step %s; the operation has %s steps",
                number,
                steps.size());
        return steps.get(number - 1);
    }

    private Operation changed(StepState step, long atMillis) {
        List<StepState> changed = new ArrayList<>(steps);
        changed.set(step.number() - 1, step);
        return new Operation(begun, changed, aborting, ended, atMillis);
    }

    public String id() {
        return begun.id();
    }

    /** What it was begun with, as its kind knows it. */
    public <T> T parameters(Class<T> type) {
        return Procedure.readParameters(begun.parameters(), type);
    }

    /** @throws CtlException when it has ended */
    public void requireOpen() {
        ended.ifPresent(end -> {
            throw new CtlException(ExitCode.REFUSED, "operation " + id() + " has ended: " + end.as());
        });
    }

    /** Whether every action that was begun has been rolled back: then there is nothing left to roll back. */
    public boolean isWithoutEffect() {
        return steps.stream().noneMatch(StepState::mayHaveActed);
    }

    /** Steps that could not be rolled back, after an abort. */
    public List<StepState> notUndone() {
        return steps.stream()
                .filter(step -> step.progress() == StepState.Progress.NOT_UNDONE)
                .toList();
    }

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
            Progress progress,
            boolean mayHaveActed,
            Optional<Long> beganMillis,
            Optional<Long> endedMillis,
            Optional<String> note) {
        /** How far it is. */
        public enum Progress {
            PENDING,
            INTENDED,
            DONE,
            FAILED,
            UNDONE,
            NOT_UNDONE;

            @JsonValue
            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT).replace('_', ' ');
            }
        }

        static StepState pending(int number, String name) {
            return new StepState(
                    number, name, Progress.PENDING, false, Optional.empty(), Optional.empty(), Optional.empty());
        }

        /** Whether an abort has to look at it. */
        public boolean isToBeUndone() {
            return mayHaveActed && progress != Progress.NOT_UNDONE;
        }

        /** Whether the journal says anything about it, even if it was only found to be done already. */
        public boolean isBegun() {
            return progress != Progress.PENDING && progress != Progress.UNDONE;
        }

        StepState intended(long atMillis) {
            return new StepState(
                    number, name, Progress.INTENDED, true, Optional.of(atMillis), Optional.empty(), Optional.empty());
        }

        StepState done(boolean found, long atMillis) {
            return with(
                    Progress.DONE, mayHaveActed, atMillis, found ? Optional.of("was already done") : Optional.empty());
        }

        StepState failed(String error, long atMillis) {
            return with(Progress.FAILED, mayHaveActed, atMillis, Optional.of(error));
        }

        StepState undone(boolean undone, Optional<String> remark, long atMillis) {
            return with(undone ? Progress.UNDONE : Progress.NOT_UNDONE, !undone, atMillis, remark);
        }

        private StepState with(Progress next, boolean acted, long atMillis, Optional<String> words) {
            return new StepState(number, name, next, acted, beganMillis, Optional.of(atMillis), words);
        }
    }

    /** How an operation was over. */
    public enum Ending {
        /** Every proof held. */
        DONE,
        /** Everything that can be taken back was. */
        ABORTED,
        /** Given up as it stood: neither finished nor taken back. */
        FAILED;

        @JsonValue
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
