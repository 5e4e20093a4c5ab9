package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.command.KeyRange;
import io.raftkv.limit.Client;
import io.raftkv.limit.LimitLog;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.revision.RevisionPruner;
import io.raftkv.node.watch.KeyChangeEvent;
import io.raftkv.node.watch.RangeContents;
import io.raftkv.node.watch.WatchBackend;
import io.raftkv.raft.RaftEngine;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.RevisionsRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Adapts this node to the interface that watches use. Watches are created before the engine, which applies entries
 * during startup.
 */
final class WatchNodeAdapter implements WatchBackend {
    private final ServingGate gate;
    private final LimitLog limitLog;
    private final RevisionPruner revisions;
    private volatile Running running;

    private record Running(
            ReadIndexBatcher rounds, LeaderTracker leadership, KvService keys, TransactionService views) {}

    WatchNodeAdapter(ServingGate gate, RevisionPruner revisions, LimitLog limitLog) {
        this.limitLog = limitLog;
        this.revisions = revisions;
        this.gate = gate;
    }

    /** Attaches the running engine. Must be called before the first client request. */
    void attach(
            RaftEngine engine,
            LeaderTracker leaderTracker,
            KvService keys,
            TransactionService views,
            Duration requestTimeout) {
        ReadIndexBatcher rounds = new ReadIndexBatcher(
                new ReadBarrier(engine, requestTimeout)::await, ReadIndexBatcher.MIN_INTERVAL_NANOS);
        running = new Running(rounds, leaderTracker, keys, views);
    }

    @Override
    public Optional<ApiException> rejection() {
        return gate.rejection();
    }

    @Override
    public CompletableFuture<?> awaitReadIndex() {
        return running.rounds().join().exceptionally(failure -> {
            throw new ApiException(
                    running.leadership().readFailure(failure).code(),
                    "this node cannot confirm that it has every acknowledged write: try again, or use another node");
        });
    }

    @Override
    public CompletableFuture<RangeContents> readRange(
            Client client, KeyRange range, boolean values, int keysMax, long bytesMax) {
        return running.keys()
                .list(
                        WorkingMemory.unlimited(client),
                        new ListQuery(range, false, keysMax, values, bytesMax),
                        ReadConsistency.STALE)
                .thenApply(page -> new RangeContents(
                        page.revision(),
                        page.items().stream()
                                .map(item -> KeyChangeEvent.initial(item.key(), item.revision(), item.value()))
                                .toList(),
                        !page.hasMore()));
    }

    @Override
    public Optional<Long> historyFloor() {
        return revisions.record().map(RevisionsRecord::floor);
    }

    @Override
    public <T> CompletableFuture<T> lookUp(Function<KeySpaceReader, T> query) {
        return running.views().lookUp(ReadConsistency.STALE, query);
    }

    @Override
    public LimitLog limitLog() {
        return limitLog;
    }
}
