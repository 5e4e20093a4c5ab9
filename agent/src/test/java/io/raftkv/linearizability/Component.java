package io.raftkv.linearizability;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The operations on one connected set of keys, with keys and values encoded as integers for the search. */
final class Component {
    private final WriteRevisions writeRevisions;
    private final CheckMode checkMode;
    private final Map<String, Integer> keys = new LinkedHashMap<>();
    private final List<Map<String, Integer>> values = new ArrayList<>();
    private final List<SearchStep> definite;
    private final List<SearchStep> unknown;

    Component(List<Operation> operations, WriteRevisions writeRevisions, CheckMode checkMode) {
        this.writeRevisions = writeRevisions;
        this.checkMode = checkMode;
        operations.forEach(this::assignNumbers);
        List<SearchStep> steps = operations.stream()
                .map(this::step)
                .sorted(Comparator.comparingLong(step -> step.operation().invoked()))
                .toList();
        definite = steps.stream().filter(step -> !step.isUnknown()).toList();
        unknown = steps.stream()
                .filter(step -> step.isUnknown() && mayMatter(step, steps))
                .toList();
    }

    /** Returns the operations with a known outcome, in invocation order. */
    List<SearchStep> definite() {
        return definite;
    }

    /**
     * Returns the operations with an unknown outcome, except those whose effect no other operation can have observed.
     */
    List<SearchStep> unknown() {
        return unknown;
    }

    List<String> keys() {
        return List.copyOf(keys.keySet());
    }

    /** Returns the state in which every key is absent. */
    int[] initialState() {
        return new int[keys.size()];
    }

    /** Returns a human-readable form of the state. */
    Map<String, String> describe(int[] state) {
        Map<String, String> described = new LinkedHashMap<>();
        keys.forEach((key, number) -> {
            String value = "absent";
            for (Map.Entry<String, Integer> entry : values.get(number).entrySet()) {
                if (entry.getValue() == state[number]) {
                    long revision = writeRevisions.revision(key, entry.getKey());
                    value = entry.getKey() + (revision == 0 ? "" : " (" + revision + ")");
                }
            }
            described.put(key, value);
        });
        return described;
    }

    private void assignNumbers(Operation operation) {
        for (String key : operation.request().keys()) {
            if (keys.putIfAbsent(key, keys.size()) == null) {
                values.add(new HashMap<>());
            }
        }
        if (operation.request() instanceof Request.Write write) {
            for (Request.Change change : write.changes()) {
                Map<String, Integer> known = values.get(keys.get(change.key()));
                if (change.value() != null && known.putIfAbsent(change.value(), known.size() + 1) != null) {
                    throw new IllegalArgumentException("a value names one write, and this one names two: " + change);
                }
            }
        }
    }

    private SearchStep step(Operation operation) {
        if (operation.request() instanceof Request.Read read) {
            return new SearchStep(
                    operation, readGuards(read, (Outcome.Seen) operation.outcome()), List.of(), List.of(), 0, 0);
        }
        Request.Write write = (Request.Write) operation.request();
        List<SearchStep.Guard> conditions = write.conditions().stream()
                .map(condition -> guard(condition.key(), condition.revision()))
                .toList();
        if (operation.outcome() instanceof Outcome.Refused refused) {
            return checkMode == CheckMode.VALUES || refused.revision() == Outcome.Refused.UNREPORTED
                    ? new SearchStep(operation, List.of(), conditions, List.of(), 0, 0)
                    : new SearchStep(
                            operation, List.of(guard(refused.key(), refused.revision())), conditions, List.of(), 0, 0);
        }
        List<SearchStep.Change> changes = write.changes().stream()
                .map(change -> new SearchStep.Change(keys.get(change.key()), number(change.key(), change.value())))
                .toList();
        long[] revisions = checkMode == CheckMode.VALUES
                ? new long[0]
                : write.changes().stream()
                        .filter(change -> change.value() != null)
                        .mapToLong(change -> writeRevisions.revision(change.key(), change.value()))
                        .filter(revision -> revision != 0)
                        .sorted()
                        .toArray();
        return revisions.length == 0
                ? new SearchStep(operation, conditions, List.of(), changes, 0, 0)
                : new SearchStep(
                        operation, conditions, List.of(), changes, revisions[0], revisions[revisions.length - 1]);
    }

    private List<SearchStep.Guard> readGuards(Request.Read read, Outcome.Seen seen) {
        List<SearchStep.Guard> guards = new ArrayList<>();
        for (String key : read.keys()) {
            Outcome.Version version = seen.versions().get(key);
            BitSet allowed = new BitSet();
            int number = number(key, version == null ? null : version.value());
            if (number >= 0) {
                allowed.set(number);
            }
            guards.add(new SearchStep.Guard(keys.get(key), allowed, true));
        }
        return guards;
    }

    /** Returns a value's number: 0 for {@code null}, or -1 if no operation wrote the value to the key. */
    private int number(String key, String value) {
        return value == null ? 0 : values.get(keys.get(key)).getOrDefault(value, -1);
    }

    /**
     * Builds the guard for a revision. If no response links the revision to a write, the guard accepts any write whose
     * revision was never reported.
     */
    private SearchStep.Guard guard(String key, long revision) {
        BitSet allowed = new BitSet();
        WriteRevisions.WriteId writeId = writeRevisions.writeAt(revision);
        if (revision == 0) {
            allowed.set(0);
        } else if (writeId == null) {
            values.get(keys.get(key))
                    .forEach((value, number) -> allowed.set(number, writeRevisions.revision(key, value) == 0));
        } else if (writeId.key().equals(key) && number(key, writeId.value()) > 0) {
            allowed.set(number(key, writeId.value()));
        }
        return new SearchStep.Guard(keys.get(key), allowed, revision == 0 || writeId != null);
    }

    /**
     * Returns whether a write with an unknown outcome can affect the verdict. If no other operation depends on its
     * value, any valid order remains valid without the write. A delete is always kept, because an absent key does not
     * identify the operation that deleted it.
     */
    private static boolean mayMatter(SearchStep unknown, List<SearchStep> steps) {
        return unknown.changes().stream()
                .anyMatch(change -> change.value() == 0
                        || steps.stream()
                                .anyMatch(step -> step != unknown && step.mayNeed(change.key(), change.value())));
    }
}
