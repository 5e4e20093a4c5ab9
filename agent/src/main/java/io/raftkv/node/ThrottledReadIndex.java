package io.raftkv.node;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * ReadIndex rounds for callers to whom two milliseconds do not matter. A round costs the cluster ten times as much as a renewal of
 * a session, so at a few thousand renewals a second most of the work would be rounds. Here, who comes right after a round has
 * begun waits a moment for others. Each caller's round still begins after its call.
 */
final class ThrottledReadIndex {
    static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /** So many are worth a round at once. */
    static final int BATCH_SIZE = 16;

    private final Supplier<CompletableFuture<Long>> round;
    private final long minIntervalNanos;
    private long lastNanos;
    private CompletableFuture<Long> next;
    private int callers;

    ThrottledReadIndex(Supplier<CompletableFuture<Long>> round, long minIntervalNanos) {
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
