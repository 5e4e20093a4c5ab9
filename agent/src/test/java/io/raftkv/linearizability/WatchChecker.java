package io.raftkv.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.kv.WatchChange;
import io.raftkv.api.kv.WatchLine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks watches on all keys of a history against the writers' responses and against each other:
 *
 * <ol>
 *   <li>A client's bookmarks never decrease and its changes have strictly increasing revisions, even across nodes.
 *   <li>A client receives exactly the changes between two bookmarks, and a command is never split across bookmarks.
 *   <li>A reset contains the state at its bookmark, and a rejected write never appears.
 *   <li>A stream's first confirmed bookmark covers every write that was acknowledged before the stream was opened.
 * </ol>
 *
 * <p>The values of each key must be unique, so that a put identifies its request.
 */
public final class WatchChecker {
    private final List<Operation> operations;
    private final Map<Request.Change, Operation> byPut = new HashMap<>();
    private final NavigableMap<Long, Request.Change> acknowledged = new TreeMap<>();
    private final List<WatchSpan> spans = new ArrayList<>();

    /**
     * One watch stream.
     *
     * @param begunNanos the time just before the watch request was sent
     * @param after the revision from which the client resumed, or {@code null} if the request had none
     */
    public record Connection(String node, long begunNanos, Long after, List<WatchLine> lines) {}

    /** A gapless part of a client's view: the contents at a reset, and the subsequent commands by bookmark. */
    private static final class WatchSpan {
        private final long from;
        private final Map<String, Outcome.Version> initialState = new TreeMap<>();
        private final Map<String, Outcome.Version> currentState = new TreeMap<>();
        private final NavigableMap<Long, List<WatchChange>> commands = new TreeMap<>();
        private long upTo;

        WatchSpan(long from, List<WatchChange> keys) {
            this.from = from;
            this.upTo = from;
            keys.forEach(key -> apply(initialState, key));
            currentState.putAll(initialState);
        }

        Map<String, Outcome.Version> stateAt(long revision) {
            Map<String, Outcome.Version> state = new TreeMap<>(initialState);
            commands.headMap(revision, true)
                    .values()
                    .forEach(changes -> changes.forEach(change -> apply(state, change)));
            return state;
        }
    }

    private WatchChecker(List<Operation> operations) {
        this.operations = operations;
        for (Operation operation : operations) {
            if (operation.request() instanceof Request.Write write) {
                for (int i = 0; i < write.changes().size(); i++) {
                    Request.Change change = write.changes().get(i);
                    if (change.value() != null) {
                        byPut.put(change, operation);
                        if (operation.outcome() instanceof Outcome.Written written
                                && written.revisions().get(i) != 0) {
                            acknowledged.put(written.revisions().get(i), change);
                        }
                    }
                }
            }
        }
    }

    /**
     * @param clients each client's connections, in order
     * @return a summary of the checks, for the test report
     * @throws AssertionError if a rule is violated
     */
    public static String check(List<Operation> operations, List<List<Connection>> clients) {
        WatchChecker checker = new WatchChecker(operations);
        clients.forEach(checker::checkClient);
        checker.spans.forEach(checker::compareWithWriters);
        int compared = checker.compareWithEachOther();
        int commands =
                checker.spans.stream().mapToInt(span -> span.commands.size()).sum();
        assertThat(commands).as("commands that watchers saw").isPositive();
        assertThat(compared)
                .as("resets that could be compared with another watcher")
                .isPositive();
        return clients.stream().mapToInt(List::size).sum() + " streams, " + commands + " commands, "
                + checker.spans.size() + " resets, " + compared + " comparisons";
    }

    private void checkClient(List<Connection> connections) {
        WatchSpan span = null;
        for (Connection connection : connections) {
            List<WatchChange> pending = new ArrayList<>();
            boolean reset = false;
            boolean confirmed = false;
            for (WatchLine line : connection.lines()) {
                if (line.reset() != null) {
                    reset = true;
                    pending.clear();
                }
                pending.addAll(line.changes() == null ? List.of() : line.changes());
                if (line.revision() == null) {
                    continue;
                }
                String where = connection.node() + " after " + connection.after() + ": " + line;
                assertThat(line.revision())
                        .as("the bookmark of %s", where)
                        .isGreaterThanOrEqualTo(span == null ? 0 : span.upTo);
                if (reset) {
                    span = new WatchSpan(line.revision(), pending);
                    spans.add(span);
                    pending.forEach(this::requestOf);
                } else {
                    assertThat(connection.after() != null || confirmed)
                            .as("a reset comes first: %s", where)
                            .isTrue();
                    add(span, line.revision(), pending, where);
                }
                if (!confirmed && line.changes() == null) {
                    confirmed = true;
                    assertThat(line.revision())
                            .as("the first confirmed bookmark of %s", where)
                            .isGreaterThanOrEqualTo(acknowledgedBefore(connection.begunNanos()));
                }
                reset = false;
                pending = new ArrayList<>();
            }
        }
    }

    private void add(WatchSpan span, long bookmark, List<WatchChange> changes, String where) {
        long last = span.upTo;
        Set<Operation> requests = new HashSet<>();
        for (WatchChange change : changes) {
            assertThat(change.revision())
                    .as("a change of %s", where)
                    .isGreaterThan(last)
                    .isLessThanOrEqualTo(bookmark);
            last = change.revision();
            Outcome.Version previous = span.currentState.get(change.key());
            assertThat(change.previous())
                    .as("the previous revision in %s", where)
                    .isEqualTo(previous == null ? null : previous.revision());
            apply(span.currentState, change);
            if (change.value() != null) {
                requests.add(requestOf(change));
            }
        }
        assertThat(requests).as("the requests under one bookmark in %s", where).hasSizeLessThan(2);
        for (Operation request : requests) {
            List<Request.Change> delivered =
                    changes.stream().map(WatchChecker::toRequestChange).toList();
            // Deleting a key that is absent changes nothing.
            List<Request.Change> expected = ((Request.Write) request.request())
                    .changes().stream()
                            .filter(change -> change.value() != null
                                    || delivered.contains(change)
                                    || span.currentState.containsKey(change.key()))
                            .toList();
            assertThat(delivered).as("the whole batch in %s", where).isEqualTo(expected);
        }
        if (!changes.isEmpty()) {
            span.commands.put(bookmark, changes);
        }
        span.upTo = bookmark;
    }

    private Operation requestOf(WatchChange put) {
        Operation request = byPut.get(toRequestChange(put));
        assertThat(request).as("a request that may have had the effect %s", put).isNotNull();
        // A put through the Consul API does not return its revision.
        if (!request.isUnknown() && !request.outcome().equals(new Outcome.Written(List.of(0L)))) {
            assertThat(acknowledged.get(put.revision()))
                    .as("%s, whose writer received %s", put, request.outcome())
                    .isEqualTo(toRequestChange(put));
        }
        return request;
    }

    private long acknowledgedBefore(long nanos) {
        return operations.stream()
                .filter(operation -> operation.returned() < nanos)
                .flatMap(operation -> operation.outcome() instanceof Outcome.Written written
                        ? written.revisions().stream()
                        : Stream.empty())
                .reduce(0L, Math::max);
    }

    private void compareWithWriters(WatchSpan span) {
        Set<Long> delivered = new HashSet<>();
        span.commands.values().forEach(changes -> changes.forEach(change -> delivered.add(change.revision())));
        assertThat(acknowledged.subMap(span.from, false, span.upTo, true).keySet())
                .as("acknowledged puts from %d to %d", span.from, span.upTo)
                .allMatch(delivered::contains);
    }

    private int compareWithEachOther() {
        int compared = 0;
        for (WatchSpan one : spans) {
            for (WatchSpan other : spans) {
                if (one != other && one.from <= other.from && other.from <= one.upTo) {
                    compared++;
                    assertThat(other.initialState)
                            .as("the reset at %d", other.from)
                            .isEqualTo(one.stateAt(other.from));
                    long upTo = Math.min(one.upTo, other.upTo);
                    assertThat(other.commands.headMap(upTo, true))
                            .as("the commands from %d to %d", other.from, upTo)
                            .isEqualTo(one.commands.subMap(other.from, false, upTo, true));
                }
            }
        }
        return compared;
    }

    private static Request.Change toRequestChange(WatchChange change) {
        return new Request.Change(change.key(), change.value());
    }

    private static void apply(Map<String, Outcome.Version> state, WatchChange change) {
        if (change.op().equals("delete")) {
            state.remove(change.key());
        } else {
            state.put(change.key(), new Outcome.Version(change.value(), change.revision()));
        }
    }
}
