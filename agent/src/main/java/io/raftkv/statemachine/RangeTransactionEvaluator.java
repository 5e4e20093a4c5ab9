package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyEntry;
import io.raftkv.command.KeyField;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.RangeCondition;
import io.raftkv.command.RangeOperation;
import io.raftkv.command.RangeResult;
import io.raftkv.command.RangeStep;
import io.raftkv.command.StepFailure;
import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Runs a {@link Command.RangeTransaction}. Each instance is used once. */
public final class RangeTransactionEvaluator {
    private final TransactionOverlay overlay;
    private final KeySpaceReader state;
    /** Only a logged transaction limits its scans, because it delays all other writes. */
    private final boolean logged;

    private final Function<RangeOperation.Read, KeySpaceReader> stateForRead;
    private StepFailure failure;

    RangeTransactionEvaluator(KeySpaceReader before, long revision) {
        this.overlay = new TransactionOverlay(before, revision);
        this.state = overlay.state();
        this.logged = true;
        this.stateForRead = read -> state;
    }

    private RangeTransactionEvaluator(KeySpaceReader view, Function<RangeOperation.Read, KeySpaceReader> stateForRead) {
        this.overlay = new TransactionOverlay(view, view.header().revision());
        this.state = view;
        this.logged = false;
        this.stateForRead = stateForRead;
    }

    /**
     * Evaluates a transaction that only reads, which needs no log entry.
     *
     * @param stateForRead selects the state for each operation, which may be older than the view
     */
    public static CommandResult read(
            KeySpaceReader view,
            Command.RangeTransaction transaction,
            Function<RangeOperation.Read, KeySpaceReader> stateForRead) {
        Check.argument(!transaction.writes(), "a write must go through the log");
        return new RangeTransactionEvaluator(view, stateForRead).run(transaction, (key, value) -> {});
    }

    /** @param writer receives the changes if all operations succeed. Each change takes the next revision */
    CommandResult run(Command.RangeTransaction transaction, BiConsumer<Bytes, StoredValue> writer) {
        List<Boolean> outcomes = new ArrayList<>();
        List<RangeOperation> branch = new ArrayList<>();
        choose(transaction, outcomes, branch);
        List<RangeResult> results = new ArrayList<>(branch.size());
        while (failure == null && results.size() < branch.size()) {
            results.add(evaluate(branch.get(results.size())));
        }
        if (failure != null) {
            return new CommandResult.Aborted(new TreeMap<>(Map.of(Math.max(0, results.size() - 1), failure)));
        }
        overlay.commit(writer);
        return new CommandResult.Branched(
                outcomes.get(0),
                outcomes.subList(1, outcomes.size()),
                overlay.revision(),
                Optional.of(results),
                overlay.puts(),
                overlay.overwrites(),
                overlay.deletes());
    }

    /** Decides the conditions of all levels before any operation runs, as etcd does. */
    private void choose(Command.RangeTransaction transaction, List<Boolean> outcomes, List<RangeOperation> chosen) {
        boolean succeeded = transaction.conditions().stream().allMatch(this::holds);
        outcomes.add(succeeded);
        for (RangeStep step : transaction.branch(succeeded)) {
            if (step instanceof Command.RangeTransaction nested) {
                choose(nested, outcomes, chosen);
            } else {
                chosen.add((RangeOperation) step);
            }
        }
    }

    private boolean holds(RangeCondition condition) {
        boolean[] holds = {condition.comparison().holdsForAbsentKey()};
        state.scanData(condition.range(), false, (key, value) -> {
            holds[0] = countKey() && condition.comparison().holdsFor(value.toEntry(key));
            return holds[0];
        });
        return holds[0];
    }

    private RangeResult evaluate(RangeOperation operation) {
        if (operation instanceof RangeOperation.Put put) {
            return put(put);
        }
        return operation instanceof RangeOperation.Delete delete
                ? delete(delete)
                : select((RangeOperation.Read) operation);
    }

    private RangeResult put(RangeOperation.Put put) {
        StoredValue current = state.get(KeyNamespace.DATA, put.key());
        if (!require(current != null || !(put.keepsValue() || put.keepsExpiry()), StepFailure.KEY_ABSENT)
                || !require(
                        put.session() == 0
                                || SessionRecord.readActive(state, put.session())
                                        .isPresent(),
                        StepFailure.SESSION_GONE)) {
            return new RangeResult(List.of(), 0, false);
        }
        KeyExpiry expiry = put.session() == 0 ? null : KeyExpiry.withSession(put.session());
        StoredValue next = new StoredValue(
                overlay.revision() + 1,
                put.keepsValue() ? current.value() : put.value(),
                put.keepsExpiry() ? current.expiry() : expiry);
        if (current == null) {
            overlay.put(put.key(), next, false);
            return new RangeResult(List.of(), 0, false);
        }
        overlay.put(put.key(), next.succeeding(current), true);
        KeyEntry previous = current.toEntry(put.key());
        if (put.returnsPrevious() || put.keepsValue()) {
            require(overlay.countBytes(previous.sizeBytes()), StepFailure.TOO_LARGE);
        }
        return new RangeResult(put.returnsPrevious() ? List.of(previous) : List.of(), 1, false);
    }

    /** The deleted values count toward the limit, because the history copies them. A partial deletion always progresses. */
    private RangeResult delete(RangeOperation.Delete delete) {
        List<KeyEntry> deleted = new ArrayList<>();
        boolean[] more = {false};
        state.scanData(delete.range(), false, (key, value) -> {
            KeyEntry entry = value.toEntry(key);
            if ((overlay.countKey() && overlay.countBytes(entry.sizeBytes()))
                    || (delete.partial() && deleted.isEmpty())) {
                return deleted.add(entry);
            }
            more[0] = require(delete.partial(), StepFailure.TOO_LARGE);
            return false;
        });
        deleted.forEach(entry -> overlay.delete(entry.key()));
        return new RangeResult(delete.returnsPrevious() ? deleted : List.of(), deleted.size(), more[0]);
    }

    /** Holds only the keys within the limit, so that finding the first of many keys needs little memory. */
    private RangeResult select(RangeOperation.Read read) {
        Comparator<KeyEntry> byField = read.sortBy()::compare;
        NavigableSet<KeyEntry> selected =
                new TreeSet<>((read.descending() ? byField.reversed() : byField).thenComparing(KeyEntry::key));
        long[] count = {0};
        boolean[] more = {false};
        stateForRead.apply(read).scanData(read.range(), false, (key, value) -> {
            count[0]++;
            KeyEntry entry = read.values() || read.sortBy() == KeyField.VALUE
                    ? value.toEntry(key)
                    : value.toEntry(key).withoutValue();
            int addedBytes = read.selects(entry) && selected.add(entry) ? entry.sizeBytes() : 0;
            if (selected.size() > read.limit()) {
                addedBytes -= selected.pollLast().sizeBytes();
                more[0] = true;
            }
            return countKey() && require(overlay.countBytes(addedBytes), StepFailure.TOO_LARGE);
        });
        return new RangeResult(
                selected.stream()
                        .map(entry -> read.values() ? entry : entry.withoutValue())
                        .toList(),
                count[0],
                more[0]);
    }

    private boolean countKey() {
        return !logged || require(overlay.countKey(), StepFailure.TOO_LARGE);
    }

    private boolean require(boolean condition, StepFailure otherwise) {
        if (!condition) {
            failure = otherwise;
        }
        return condition;
    }
}
