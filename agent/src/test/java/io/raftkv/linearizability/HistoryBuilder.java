package io.raftkv.linearizability;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds a history for a test from each operation's invocation time, return time, request and response. */
final class HistoryBuilder {
    private final List<Operation> operations = new ArrayList<>();

    HistoryBuilder put(int from, int to, String key, String value, long revision) {
        return written(from, to, Request.put(key, value), revision);
    }

    HistoryBuilder delete(int from, int to, String key) {
        return written(from, to, Request.delete(key), 0);
    }

    HistoryBuilder written(int from, int to, Request.Write write, long... revisions) {
        return add(
                from,
                to,
                write,
                new Outcome.Written(Arrays.stream(revisions).boxed().toList()));
    }

    HistoryBuilder refused(int from, int to, Request.Write write, String key, long revision) {
        return add(from, to, write, new Outcome.Refused(key, revision));
    }

    /** Adds a read that returns the value and revision. A {@code null} value means that the key was absent. */
    HistoryBuilder get(int from, int to, String key, String value, long revision) {
        return list(from, to, Map.of(key, value == null ? "" : value), revision);
    }

    HistoryBuilder absent(int from, int to, String key) {
        return get(from, to, key, null, 0);
    }

    /** Adds an atomic read of several keys, without revisions. An empty value means that the key was absent. */
    HistoryBuilder list(int from, int to, Map<String, String> values) {
        return list(from, to, values, 0);
    }

    HistoryBuilder unknown(int from, Request.Write write) {
        operations.add(
                new Operation(operations.size() + 1, "client", from, Operation.NEVER, write, new Outcome.Unknown()));
        return this;
    }

    List<Operation> operations() {
        return List.copyOf(operations);
    }

    private HistoryBuilder list(int from, int to, Map<String, String> values, long revision) {
        Map<String, Outcome.Version> seen = new LinkedHashMap<>();
        values.forEach((key, value) -> {
            if (!value.isEmpty()) {
                seen.put(key, new Outcome.Version(value, revision));
            }
        });
        return add(from, to, Request.get(values.keySet().toArray(String[]::new)), new Outcome.Seen(seen));
    }

    private HistoryBuilder add(int from, int to, Request request, Outcome outcome) {
        operations.add(new Operation(operations.size() + 1, "client", from, to, request, outcome));
        return this;
    }
}
