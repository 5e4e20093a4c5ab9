package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyEntry;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.SessionOptions;
import io.raftkv.command.StepFailure;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Runs the steps of a {@link Command.Transaction}. */
public final class TransactionEvaluator {
    private final TransactionOverlay overlay;
    private final KeySpaceReader state;

    private final long clockMillis;

    private final List<KeyEntry> entries = new ArrayList<>();
    private final SortedMap<Integer, StepFailure> failures = new TreeMap<>();
    private int stepIndex;

    private boolean keysLeft;

    TransactionEvaluator(KeySpaceReader before, long revision, long clockMillis) {
        this.overlay = new TransactionOverlay(before, revision);
        this.state = overlay.state();
        this.clockMillis = clockMillis;
    }

    /** Evaluates steps that only read, which need no log entry. */
    public static CommandResult read(KeySpaceReader view, List<TransactionStep> steps) {
        Check.argument(steps.stream().noneMatch(step -> step.type().writes()), "a write must go through the log");
        return new TransactionEvaluator(view, 0, 0).run(steps, (key, value) -> {});
    }

    /** @param writer receives the changes if all steps succeed. Each change takes the next revision */
    CommandResult run(List<TransactionStep> steps, BiConsumer<Bytes, StoredValue> writer) {
        for (TransactionStep step : steps) {
            evaluate(step);
            stepIndex++;
        }
        if (!failures.isEmpty()) {
            return new CommandResult.Aborted(failures);
        }
        overlay.commit(writer);
        return new CommandResult.Committed(entries, overlay.puts(), overlay.overwrites(), overlay.deletes(), keysLeft);
    }

    private void evaluate(TransactionStep step) {
        Bytes key = step.key();
        StoredValue current = step.type().coversPrefix() ? null : state.get(KeyNamespace.DATA, key);
        if (!meetsCondition(step, current)) {
            return;
        }
        switch (step.type()) {
            case SET, SET_IF_REVISION -> set(step, current, holder(current) == 0 ? null : current.expiry());
            case LOCK -> set(step, current, lockOf(step.session()));
            case UNLOCK -> set(step, current, null);
            case DELETE, DELETE_IF_REVISION -> {
                if (current != null) {
                    overlay.delete(key);
                }
            }
            case DELETE_PREFIX, DELETE_PREFIX_PART -> deletePrefix(step);
            case GET, GET_OR_EMPTY -> addResult(current == null ? KeyEntry.absent(key) : current.toEntry(key));
            case GET_PREFIX ->
                state.scan(
                        KeyNamespace.DATA,
                        KeyRange.prefix(key),
                        false,
                        (found, value) ->
                                require(overlay.countKey(), StepFailure.TOO_LARGE) && addResult(value.toEntry(found)));
            case CHECK_REVISION, CHECK_HOLDER ->
                entries.add(current.toEntry(key).withoutValue());
            case CHECK_ABSENT -> {}
        }
    }

    private boolean meetsCondition(TransactionStep step, StoredValue current) {
        boolean exists = current != null;
        boolean sameRevision = step.revision() == (exists ? current.revision() : 0);
        return switch (step.type()) {
            case SET, DELETE, DELETE_PREFIX, DELETE_PREFIX_PART, GET_OR_EMPTY, GET_PREFIX -> true;
            case SET_IF_REVISION -> require(sameRevision, StepFailure.OTHER_REVISION);
            case DELETE_IF_REVISION -> require(!exists || sameRevision, StepFailure.OTHER_REVISION);
            case LOCK -> canLock(step, holder(current));
            case UNLOCK, CHECK_HOLDER ->
                require(exists, StepFailure.KEY_ABSENT)
                        && require(
                                current.holder() == step.session() && isActive(step.session()), StepFailure.NOT_HOLDER);
            case GET -> require(exists, StepFailure.KEY_ABSENT);
            case CHECK_REVISION ->
                require(exists, StepFailure.KEY_ABSENT) && require(sameRevision, StepFailure.OTHER_REVISION);
            case CHECK_ABSENT -> require(!exists, StepFailure.KEY_EXISTS);
        };
    }

    private boolean canLock(TransactionStep step, long holder) {
        if (!require(isActive(step.session()), StepFailure.SESSION_GONE)) {
            return false;
        }
        if (holder != 0) {
            return require(holder == step.session(), StepFailure.HELD_BY_OTHER);
        }
        StoredValue delay = state.get(KeyNamespace.SYSTEM, LockDelays.recordKey(step.key()));
        return require(LockDelays.endMillis(delay) <= clockMillis, StepFailure.LOCK_DELAYED);
    }

    /** Records the failure for the current step unless the condition holds, and returns the condition. */
    private boolean require(boolean condition, StepFailure failure) {
        if (!condition) {
            failures.put(stepIndex, failure);
        }
        return condition;
    }

    private boolean isActive(long session) {
        return SessionRecord.readActive(state, session).isPresent();
    }

    private KeyExpiry lockOf(long session) {
        SessionOptions options =
                SessionRecord.readActive(state, session).orElseThrow().options();
        return new KeyExpiry(options != null && options.releasesKeys() ? ExpiryKind.LOCK : ExpiryKind.SESSION, session);
    }

    private static long holder(StoredValue value) {
        return value == null ? 0 : value.holder();
    }

    /** Sets a key. A put that changes nothing takes no revision, so that it wakes no blocking query. */
    private void set(TransactionStep step, StoredValue current, KeyExpiry lock) {
        StoredValue next = current;
        if (current == null
                || !current.value().equals(step.value())
                || current.flags() != step.flags()
                || !Objects.equals(current.expiry(), lock)) {
            long revision = overlay.revision() + 1;
            long lockCount =
                    (current == null ? 0 : current.lockCount()) + (lock != null && holder(current) == 0 ? 1 : 0);
            next = new StoredValue(
                    revision,
                    step.value(),
                    lock,
                    current == null ? revision : current.createRevision(),
                    step.flags(),
                    lockCount);
            overlay.put(step.key(), next, current != null);
        }
        entries.add(next.toEntry(step.key()).withoutValue());
    }

    private void deletePrefix(TransactionStep step) {
        List<Bytes> keys = new ArrayList<>();
        state.scan(KeyNamespace.DATA, KeyRange.prefix(step.key()), false, (key, value) -> {
            if (overlay.countKey() && overlay.countBytes(key.length())) {
                return keys.add(key);
            }
            keysLeft = require(step.type() == StepType.DELETE_PREFIX_PART, StepFailure.TOO_LARGE);
            return false;
        });
        keys.forEach(overlay::delete);
    }

    private boolean addResult(KeyEntry entry) {
        return require(overlay.countBytes(entry.key().length() + entry.value().length()), StepFailure.TOO_LARGE)
                && entries.add(entry);
    }
}
