package io.raftkv.http;

import io.raftkv.api.ApiException;
import io.raftkv.command.Bytes;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.MutationResult;
import io.raftkv.command.StateHash;
import io.raftkv.command.StateHeader;
import io.raftkv.limit.Client;
import io.raftkv.limit.LimitLog;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.node.KvService;
import io.raftkv.node.ListItem;
import io.raftkv.node.ListPage;
import io.raftkv.node.ListQuery;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.TransactionService;
import io.raftkv.node.watch.KeyChangeEvent;
import io.raftkv.node.watch.RangeContents;
import io.raftkv.node.watch.WatchBackend;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.AppliedChanges;
import io.raftkv.statemachine.AppliedKeyChange;
import io.raftkv.statemachine.KeyExpiry;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An in-memory key space with the same semantics as the real one. Tests can use {@link #before} to delay or fail
 * requests.
 */
public final class FakeKv implements KvService, WatchBackend {
    public final NavigableMap<Bytes, StoredValue> values = new TreeMap<>();
    private final LimitLog limitLog = new LimitLog(System::nanoTime);
    long revision = 0;
    public volatile Supplier<CompletableFuture<?>> before = () -> CompletableFuture.completedFuture(null);
    public volatile Supplier<CompletableFuture<?>> beforeWrites = () -> before.get();
    /** Counts the ReadIndex rounds that watches have requested. */
    public final AtomicInteger rounds = new AtomicInteger();

    volatile ReadConsistency lastConsistency;
    public volatile int writes;
    volatile Optional<Long> historyFloor = Optional.empty();
    /** Counts the writes that have arrived, including those that are delayed or fail. */
    public final AtomicInteger asked = new AtomicInteger();

    public volatile Optional<ApiException> refusal = Optional.empty();
    volatile Optional<WatchHub> watches = Optional.empty();

    /** Serves {@link #scan} from a separate state, which can have a revision history. */
    volatile TransactionService views;

    @Override
    public Optional<ApiException> rejection() {
        return refusal;
    }

    @Override
    public CompletableFuture<Long> awaitReadIndex() {
        rounds.incrementAndGet();
        return before.get().thenApply(ignored -> 0L);
    }

    @Override
    public CompletableFuture<RangeContents> readRange(
            Client client, KeyRange range, boolean withValues, int keysMax, long bytesMax) {
        ListPage page = page(new ListQuery(range, false, keysMax, withValues, bytesMax));
        List<KeyChangeEvent> keys = page.items().stream()
                .map(item -> KeyChangeEvent.initial(item.key(), item.revision(), item.value()))
                .toList();
        return CompletableFuture.completedFuture(new RangeContents(page.revision(), keys, !page.hasMore()));
    }

    @Override
    public CompletableFuture<Optional<StoredValue>> get(Bytes key, ReadConsistency consistency, RequestTrace trace) {
        lastConsistency = consistency;
        return before.get().thenApply(ignored -> find(key));
    }

    @Override
    public CompletableFuture<CommandResult> write(
            List<Condition> conditions, List<Mutation> mutations, RequestTrace trace) {
        asked.incrementAndGet();
        return beforeWrites.get().thenApply(ignored -> apply(conditions, mutations));
    }

    @Override
    public CompletableFuture<ListPage> list(WorkingMemory memory, ListQuery query, ReadConsistency consistency) {
        lastConsistency = consistency;
        return before.get().thenApply(ignored -> page(query));
    }

    @Override
    public <T> CompletableFuture<T> scan(
            WorkingMemory memory, ReadConsistency consistency, Function<KeySpaceReader, T> query) {
        return views.scan(memory, consistency, query);
    }

    public synchronized Optional<StoredValue> find(Bytes key) {
        return Optional.ofNullable(values.get(key));
    }

    public synchronized void clear() {
        values.clear();
        revision = 0;
        writes = 0;
    }

    public synchronized void set(String key, String value) {
        mutate(List.of(new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value))));
    }

    public synchronized void remove(String key) {
        mutate(List.of(new Mutation.Delete(Bytes.utf8(key))));
    }

    /** Sets a key as a snapshot from the leader would: watches see a state replacement instead of a change event. */
    synchronized void install(String key, String value) {
        values.put(Bytes.utf8(key), new StoredValue(++revision, Bytes.utf8(value)));
        watches.ifPresent(hub -> hub.onStateReplaced(header()));
    }

    private StateHeader header() {
        return new StateHeader(LogPosition.START, revision, 0, 1, 0, 0, StateHash.EMPTY);
    }

    private synchronized CommandResult apply(List<Condition> conditions, List<Mutation> mutations) {
        for (int i = 0; i < conditions.size(); i++) {
            Condition condition = conditions.get(i);
            long actual = find(condition.key()).map(StoredValue::revision).orElse(0L);
            boolean conditionMet =
                    condition instanceof Condition.RevisionIs expected ? expected.revision() == actual : actual != 0;
            if (!conditionMet) {
                return new CommandResult.ConditionFailed(i, condition.key(), actual);
            }
        }
        writes++;
        return mutate(mutations);
    }

    private CommandResult mutate(List<Mutation> mutations) {
        AppliedChanges appliedChanges = new AppliedChanges(revision, new ArrayList<>());
        List<MutationResult> results = new ArrayList<>();
        for (Mutation mutation : mutations) {
            long previous = find(mutation.key()).map(StoredValue::revision).orElse(0L);
            boolean existed = previous != 0;
            Bytes value = mutation instanceof Mutation.Put put ? put.value() : null;
            if (existed || value != null) {
                appliedChanges
                        .steps()
                        .add(new AppliedKeyChange(
                                revision + 1, previous, appliedChanges.steps().isEmpty(), mutation.key(), value, null));
            }
            if (mutation instanceof Mutation.Put put) {
                values.put(put.key(), new StoredValue(++revision, put.value(), expiryOf(put.expiry())));
                results.add(new MutationResult(revision, existed));
            } else {
                revision += existed ? 1 : 0;
                values.remove(mutation.key());
                results.add(new MutationResult(0, existed));
            }
        }
        watches.ifPresent(hub -> hub.onApplied(appliedChanges, header()));
        return new CommandResult.Written(revision, results);
    }

    /** Converts the policy to an expiry, assuming that the service clock is at 0. */
    private static KeyExpiry expiryOf(ExpiryPolicy expiryPolicy) {
        if (expiryPolicy instanceof ExpiryPolicy.Session session) {
            return KeyExpiry.withSession(session.id());
        }
        return expiryPolicy instanceof ExpiryPolicy.Ttl ttl ? KeyExpiry.atDeadline(ttl.millis()) : null;
    }

    private synchronized ListPage page(ListQuery query) {
        NavigableMap<Bytes, StoredValue> range = query.range().end() == null
                ? values.tailMap(query.range().start(), true)
                : values.subMap(query.range().start(), true, query.range().end(), false);
        List<ListItem> items = new ArrayList<>();
        long bytes = 0;
        for (var entry : (query.reverse() ? range.descendingMap() : range).entrySet()) {
            if (items.size() == query.limit() || bytes > query.bytesMax()) {
                return new ListPage(items, true, revision);
            }
            items.add(new ListItem(
                    entry.getKey(),
                    entry.getValue().revision(),
                    query.values() ? entry.getValue().value() : null,
                    entry.getValue().expiry()));
            bytes += query.values() ? entry.getValue().value().length() : 0;
        }
        return new ListPage(items, false, revision);
    }

    @Override
    public Optional<Long> historyFloor() {
        return historyFloor;
    }

    @Override
    public <T> CompletableFuture<T> lookUp(Function<KeySpaceReader, T> query) {
        return views.lookUp(ReadConsistency.STALE, query);
    }

    @Override
    public LimitLog limitLog() {
        return limitLog;
    }
}
