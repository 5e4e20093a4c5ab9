package io.raftkv.linearizability;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A client's read or write request. */
public sealed interface Request {
    /** Returns every key that the request reads, writes or has a condition on. */
    Set<String> keys();

    /** Reads one or more keys atomically. */
    record Read(Set<String> keys) implements Request {
        @Override
        public String toString() {
            return "get " + String.join(" ", new TreeSet<>(keys));
        }
    }

    /** Applies all changes in order if every condition holds, and otherwise applies none. */
    record Write(List<Condition> conditions, List<Change> changes) implements Request {
        /** Returns whether this write has one change and at most one condition, both on the same key. */
        public boolean isSingle() {
            return changes.size() == 1 && conditions.size() <= 1 && keys().size() == 1;
        }

        @Override
        public Set<String> keys() {
            Set<String> keys = new LinkedHashSet<>();
            conditions.forEach(condition -> keys.add(condition.key()));
            changes.forEach(change -> keys.add(change.key()));
            return keys;
        }

        @Override
        public String toString() {
            String text = changes.stream().map(Change::toString).collect(Collectors.joining(", "));
            return conditions.isEmpty()
                    ? text
                    : text
                            + conditions.stream()
                                    .map(Condition::toString)
                                    .collect(Collectors.joining(" and ", " if ", ""));
        }
    }

    /** @param revision the revision that the key must have, or 0 if the key must be absent */
    record Condition(String key, long revision) {
        @Override
        public String toString() {
            return key + (revision == 0 ? " is absent" : " has revision " + revision);
        }
    }

    /** @param value the new value, or {@code null} to delete the key */
    record Change(String key, String value) {
        @Override
        public String toString() {
            return value == null ? "delete " + key : "put " + key + "=" + value;
        }
    }

    static Request get(String... keys) {
        return new Read(new LinkedHashSet<>(List.of(keys)));
    }

    static Write put(String key, String value) {
        return new Write(List.of(), List.of(new Change(key, value)));
    }

    static Write delete(String key) {
        return new Write(List.of(), List.of(new Change(key, null)));
    }

    /** Returns a copy of the write with an additional condition. */
    static Write when(Write write, String key, long revision) {
        List<Condition> conditions = new ArrayList<>(write.conditions());
        conditions.add(new Condition(key, revision));
        return new Write(conditions, write.changes());
    }
}
