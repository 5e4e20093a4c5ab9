package io.raftkv.node;

import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.raft.CoarseTimeouts;
import io.raftkv.raft.RaftEngine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Waits until this node has applied every write acknowledged before the call. It retries until the request timeout,
 * because a single round's much shorter timeout can expire on a busy cluster while a response is in transit.
 */
record ReadBarrier(RaftEngine engine, Duration requestTimeout) {
    /** Prevents a busy loop if the engine fails immediately. */
    private static final long RETRY_DELAY_MILLIS = 50;

    /** Returns a future that fails with {@link TimeoutException} on timeout, or immediately if there is no leader. */
    CompletableFuture<Long> await() {
        long startNanos = System.nanoTime();
        return CoarseTimeouts.failAfter(
                requestTimeout, engine.readIndex().exceptionallyCompose(failure -> retry(failure, startNanos)));
    }

    private CompletableFuture<Long> retry(Throwable failure, long startNanos) {
        boolean timedOut = LeaderTracker.unwrap(failure) instanceof TimeoutException;
        if (!timedOut || System.nanoTime() - startNanos >= requestTimeout.toNanos()) {
            return CompletableFuture.failedFuture(failure);
        }
        Executor delayed = CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        return CompletableFuture.supplyAsync(engine::readIndex, delayed)
                .thenCompose(Function.identity())
                .exceptionallyCompose(next -> retry(next, startNanos));
    }
}
