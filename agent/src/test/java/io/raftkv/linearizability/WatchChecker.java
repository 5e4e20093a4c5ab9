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
 * Judges what watchers of all keys of a history were told, by what the writers were told and by each other:
 *
 * <ol>
 *   <li>Bookmarks of a client never fall and its changes rise strictly, from node to node too.
 *   <li>Between two bookmarks are exactly the changes that were made there, each command whole under one bookmark.
 *   <li>A reset shows the state at its bookmark, and nothing is shown of a write that was refused.
 *   <li>A bookmark that a round confirmed is not below a write that was acknowledged before.
 * </ol>
 *
 * No key may get the same value twice, so that a put names its request.
 */
public final class WatchChecker {
    private final List<Operation> operations;
    private final Map<Request.Change, Operation> byPut = new HashMap<>();
    private final NavigableMap<Long, Request.Change> acknowledged = new TreeMap<>();
    private final List<Stretch> stretches = new ArrayList<>();

    /**
     * One stream.
     *
     * @param begunNanos before it was asked for
     * @param after {@code null} if it named none
     */
    public record Connection(String node, long begunNanos, Long after, List<WatchLine> lines) {}

    /** What a client knows without a gap: a content, and the commands after it by their bookmarks. */
    private static final class Stretch {
        private final long from;
        private final Map<String, Outcome.Version> content = new TreeMap<>();
        private final Map<String, Outcome.Version> copy = new TreeMap<>();
        private final NavigableMap<Long, List<WatchChange>> commands = new TreeMap<>();
        private long upTo;

        Stretch(long from, List<WatchChange> keys) {
            this.from = from;
            this.upTo = from;
            keys.forEach(key -> apply(content, key));
            copy.putAll(content);
        }

        Map<String, Outcome.Version> stateAt(long revision) {
            Map<String, Outcome.Version> state = new TreeMap<>(content);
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
     * @param clients of each, its connections in order
     * @return what was judged, for a report
     * @throws AssertionError if a rule is broken
     */
    public static String check(List<Operation> operations, List<List<Connection>> clients) {
        WatchChecker checker = new WatchChecker(operations);
        clients.forEach(checker::follow);
        checker.stretches.forEach(checker::compareWithWriters);
        int compared = checker.compareWithEachOther();
        int commands = checker.stretches.stream()
                .mapToInt(timeRange -> timeRange.commands.size())
                .sum();
        assertThat(commands).as("commands that watchers saw").isPositive();
        assertThat(compared).as("resets that another watcher could judge").isPositive();
        return clients.stream().mapToInt(List::size).sum() + " streams, " + commands + " commands, "
                + checker.stretches.size() + " resets, " + compared + " comparisons";
    }

    private void follow(List<Connection> connections) {
        Stretch timeRange = null;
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
                        .isGreaterThanOrEqualTo(timeRange == null ? 0 : timeRange.upTo);
                if (reset) {
                    timeRange = new Stretch(line.revision(), pending);
                    stretches.add(timeRange);
                    pending.forEach(this::requestOf);
                } else {
                    assertThat(connection.after() != null || confirmed)
                            .as("a reset comes first: %s", where)
                            .isTrue();
                    add(timeRange, line.revision(), pending, where);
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

    private void add(Stretch timeRange, long bookmark, List<WatchChange> changes, String where) {
        long last = timeRange.upTo;
        Set<Operation> requests = new HashSet<>();
        for (WatchChange change : changes) {
            assertThat(change.revision())
                    .as("a change of %s", where)
                    .isGreaterThan(last)
                    .isLessThanOrEqualTo(bookmark);
            last = change.revision();
            Outcome.Version had = timeRange.copy.get(change.key());
            assertThat(change.previous())
                    .as("what was replaced in %s", where)
                    .isEqualTo(had == null ? null : had.revision());
            apply(timeRange.copy, change);
            if (change.value() != null) {
                requests.add(requestOf(change));
            }
        }
        assertThat(requests).as("the requests under one bookmark in %s", where).hasSizeLessThan(2);
        for (Operation request : requests) {
            List<Request.Change> shown =
                    changes.stream().map(WatchChecker::asked).toList();
            // Deleting a key that is absent changes nothing.
            List<Request.Change> due = ((Request.Write) request.request())
                    .changes().stream()
                            .filter(change -> change.value() != null
                                    || shown.contains(change)
                                    || timeRange.copy.containsKey(change.key()))
                            .toList();
            assertThat(shown).as("the whole batch in %s", where).isEqualTo(due);
        }
        if (!changes.isEmpty()) {
            timeRange.commands.put(bookmark, changes);
        }
        timeRange.upTo = bookmark;
    }

    private Operation requestOf(WatchChange put) {
        Operation request = byPut.get(asked(put));
        assertThat(request).as("a request that may have had the effect %s", put).isNotNull();
        // A put through the Consul API does not return its revision.
        if (!request.isUnknown() && !request.outcome().equals(new Outcome.Written(List.of(0L)))) {
            assertThat(acknowledged.get(put.revision()))
                    .as("%s, of which its writer was told %s", put, request.outcome())
                    .isEqualTo(asked(put));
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

    private void compareWithWriters(Stretch timeRange) {
        Set<Long> shown = new HashSet<>();
        timeRange.commands.values().forEach(changes -> changes.forEach(change -> shown.add(change.revision())));
        assertThat(acknowledged
                        .subMap(timeRange.from, false, timeRange.upTo, true)
                        .keySet())
                .as("acknowledged puts from %d to %d", timeRange.from, timeRange.upTo)
                .allMatch(shown::contains);
    }

    private int compareWithEachOther() {
        int compared = 0;
        for (Stretch one : stretches) {
            for (Stretch other : stretches) {
                if (one != other && one.from <= other.from && other.from <= one.upTo) {
                    compared++;
                    assertThat(other.content).as("the reset at %d", other.from).isEqualTo(one.stateAt(other.from));
                    long upTo = Math.min(one.upTo, other.upTo);
                    assertThat(other.commands.headMap(upTo, true))
                            .as("the commands from %d to %d", other.from, upTo)
                            .isEqualTo(one.commands.subMap(other.from, false, upTo, true));
                }
            }
        }
        return compared;
    }

    private static Request.Change asked(WatchChange change) {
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
