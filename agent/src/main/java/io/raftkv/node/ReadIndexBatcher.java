package io.raftkv.node;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Batches ReadIndex rounds for callers that can tolerate a 2 ms delay. A round costs ten times as much as a session
 * renewal, so rounds would dominate at a few thousand renewals per second. A caller that arrives just after a round has
 * started waits briefly to share the next round. Every caller's round still starts after its call.
 */
final class ReadIndexBatcher {
    static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /** A round starts immediately once this many callers are waiting. */
    static final int BATCH_SIZE = 16;

    private final Supplier<CompletableFuture<Long>> round;
    private final long minIntervalNanos;
    private long lastNanos;
    private CompletableFuture<Long> next;
    private int callers;

    ReadIndexBatcher(Supplier<CompletableFuture<Long>> round, long minIntervalNanos) {
        this.round = round;
        this.minIntervalNanos = minIntervalNanos;
        this.lastNanos = System.nanoTime() - minIntervalNanos;
    }

    CompletableFuture<Long> join() {
        CompletableFuture<Long> shared;
        long remainingNanos;
        int position;
        synchronized (this) {
            next = next == null ? new CompletableFuture<>() : next;
            shared = next;
            remainingNanos = minIntervalNanos - (System.nanoTime() - lastNanos);
            position = ++callers;
        }
        if (remainingNanos <= 0 || position == BATCH_SIZE) {
            startRound(shared);
        } else if (position == 1) {
            CompletableFuture.delayedExecutor(remainingNanos, TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(() -> startRound(shared));
        }
        return shared;
    }

    private void startRound(CompletableFuture<Long> shared) {
        synchronized (this) {
            if (next != shared) {
                return;
            }
            next = null;
            callers = 0;
            lastNanos = System.nanoTime();
        }
        round.get().whenComplete((index, failure) -> {
            if (failure == null) {
                shared.complete(index);
            } else {
                shared.completeExceptionally(failure);
            }
        });
    }
}
