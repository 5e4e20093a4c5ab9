package io.raftkv.node;

import io.raftkv.api.ApiException;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.watch.KeyChangeEvent;
import io.raftkv.node.watch.RangeContents;
import io.raftkv.node.watch.WatchBackend;
import io.raftkv.raft.RaftEngine;
import io.raftkv.statemachine.KeyRange;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** This node as its watches see it. They exist before the engine, which applies entries while it starts. */
final class WatchNodeAdapter implements WatchBackend {
    private final ServingGate gate;
    private volatile Running running;

    private record Running(RaftEngine engine, ReadBarrier barrier, LeaderTracker leadership, KvService keys) {}

    WatchNodeAdapter(ServingGate gate) {
        this.gate = gate;
    }

    /** Before the first client comes. */
    void started(RaftEngine engine, LeaderTracker leadership, KvService keys, Duration requestTimeout) {
        running = new Running(engine, new ReadBarrier(engine, requestTimeout), leadership, keys);
    }

    @Override
    public Optional<ApiException> refusal() {
        return gate.refusal();
    }

    @Override
    public boolean leads() {
        return running.engine().leads();
    }

    @Override
    public CompletableFuture<?> confirm() {
        return running.barrier().pass().exceptionally(failure -> {
            throw new ApiException(
                    running.leadership().readFailure(failure).code(),
                    "this node cannot confirm that it has every acknowledged write: try again, or use another node");
        });
    }

    @Override
    public CompletableFuture<Long> promptLeader() {
        return running.engine().readIndexAlone();
    }

    @Override
    public CompletableFuture<RangeContents> content(KeyRange range, boolean values, int keysMax, long bytesMax) {
        return running.keys()
                .list(new ListQuery(range, false, keysMax, values, bytesMax), ReadConsistency.STALE)
                .thenApply(page -> new RangeContents(
                        page.revision(),
                        page.items().stream()
                                .map(item -> KeyChangeEvent.present(item.key(), item.revision(), item.value()))
                                .toList(),
                        !page.hasMore()));
    }
}
