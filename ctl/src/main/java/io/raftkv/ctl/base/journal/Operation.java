package io.raftkv.ctl.base.journal;

import io.raftkv.api.Json;
import io.raftkv.ctl.base.journal.JournalRecord.AbortBegun;
import io.raftkv.ctl.base.journal.JournalRecord.Begun;
import io.raftkv.ctl.base.journal.JournalRecord.Done;
import io.raftkv.ctl.base.journal.JournalRecord.Ended;
import io.raftkv.ctl.base.journal.JournalRecord.Failed;
import io.raftkv.ctl.base.journal.JournalRecord.Intended;
import io.raftkv.ctl.base.journal.JournalRecord.Resumed;
import io.raftkv.ctl.base.journal.JournalRecord.Undone;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An operation's state as recorded in its journal. Immutable: applying a record produces a new instance.
 *
 * @param aborting whether a rollback has begun, so the operation can only be rolled back
 * @param lastMillis the time of the last record
 */
public record Operation(Begun begun, List<StepState> steps, boolean aborting, Optional<Ended> ended, long lastMillis) {
    static final Pattern ID = Pattern.compile("[0-9a-f]{4,8}");

    public Operation {
        steps = List.copyOf(steps);
    }

    /** @throws IllegalArgumentException if the records do not form a valid journal */
    static Operation of(List<JournalRecord> records) {
        Check.argument(
                !records.isEmpty() && records.get(0) instanceof Begun, "a journal must start with a 'begun' record");
        Operation operation = begin((Begun) records.get(0));
        for (JournalRecord record : records.subList(1, records.size())) {
            operation = operation.with(record);
        }
        return operation;
    }

    public static Operation begin(Begun begun) {
        List<StepState> steps = new ArrayList<>();
        for (String name : begun.steps()) {
            int number = steps.size() + 1;
            steps.add(StepState.pending(number, name, begun.description(number)));
        }
        return new Operation(begun, steps, false, Optional.empty(), begun.atMillis());
    }

    public Operation with(JournalRecord record) {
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

    /** Returns whether both are copies of one operation. The short IDs of older versions are not unique by themselves. */
    public boolean isSameAs(Operation other) {
        return id().equals(other.id())
                && begun.atMillis() == other.begun.atMillis()
                && steps.size() == other.steps.size();
    }

    /**
     * Returns the records that add another copy's progress to this copy. No progress is ever taken back, so an outdated
     * copy adds nothing.
     */
    public List<JournalRecord> missingRecords(Operation other) {
        List<JournalRecord> records = new ArrayList<>();
        if (ended.isPresent()) {
            return records;
        }
        if (other.aborting && !aborting) {
            records.add(new AbortBegun(null, other.lastMillis));
        }
        steps.forEach(step -> records.addAll(step.missingRecords(other.step(step.number()))));
        other.ended.ifPresent(end -> records.add(new Ended(end.as(), end.remark(), end.atMillis(), true)));
        return records;
    }

    /** Returns this operation with the progress of another copy added. */
    public Operation mergedWith(Operation other) {
        Operation merged = this;
        for (JournalRecord record : missingRecords(other)) {
            merged = merged.with(record);
        }
        return merged.ended.isPresent()
                ? merged
                : new Operation(
                        begun, merged.steps, merged.aborting, merged.ended, Math.max(lastMillis, other.lastMillis));
    }

    /** Returns the shortest journal that has this operation's progress. */
    List<JournalRecord> toRecords() {
        return Stream.concat(Stream.of(begun), begin(begun).missingRecords(this).stream())
                .toList();
    }

    /** Returns a copy with other parameters, which are given as a record. */
    public Operation withParameters(Object parameters) {
        return new Operation(
                begun.withParameters(Json.mapper().valueToTree(parameters)), steps, aborting, ended, lastMillis);
    }

    /**
     * Returns this operation's progress under the procedure that another machine has rebuilt for it.
     *
     * @throws CtlException if the procedure has a different number of steps
     */
    public Operation adoptedAs(Procedure procedure, String context) {
        Adoption.require(
                procedure.steps().size() == steps.size(), this, "the steps that " + begun.program() + " planned");
        return begin(Begun.of(
                        procedure,
                        id(),
                        context,
                        begun.operator(),
                        begun.program(),
                        begun.atMillis(),
                        Optional.empty(),
                        Optional.ofNullable(begun.epoch())))
                .mergedWith(this);
    }

    /** @param running whether a process is running the operation */
    public OperationState state(boolean running) {
        if (ended.isPresent()) {
            return switch (ended.get().as()) {
                case DONE -> OperationState.DONE;
                case ABORTED -> OperationState.ABORTED;
                case FAILED -> OperationState.FAILED;
            };
        }
        if (running) {
            return OperationState.RUNNING;
        }
        return aborting ? OperationState.HALF_ABORTED : OperationState.INTERRUPTED;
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

    /** Returns the parameters that the operation was started with, as the given type. */
    public <T> T parameters(Class<T> type) {
        return Procedure.readParameters(begun.parameters(), type);
    }

    /** @throws CtlException if the operation has ended */
    public void requireOpen() {
        ended.ifPresent(end -> {
            throw CtlException.refused("operation " + id() + " has ended: " + end.as()
                    + (end.elsewhere() && end.remark() != null ? ", " + end.remark() : ""));
        });
    }

    /** Returns whether nothing remains to roll back, because every started action has been undone. */
    public boolean isWithoutEffect() {
        return steps.stream().noneMatch(StepState::mayHaveActed);
    }

    /** Returns the steps that an abort could not roll back. */
    public List<StepState> notUndone() {
        return steps.stream()
                .filter(step -> step.progress() == StepPhase.NOT_UNDONE)
                .toList();
    }

    /** Returns the command line that continues the larger procedure that this operation is part of. */
    public Optional<String> parentCommand() {
        return Optional.ofNullable(begun.parentCommand());
    }
}
