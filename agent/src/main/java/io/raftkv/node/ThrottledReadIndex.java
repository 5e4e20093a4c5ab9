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
    static final long APART_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /** So many are worth a round at once. */
    static final int CALLERS = 16;

    private final Supplier<CompletableFuture<Long>> round;
    private final long apartNanos;
    private long lastNanos;
    private CompletableFuture<Long> next;
    private int callers;

    ThrottledReadIndex(Supplier<CompletableFuture<Long>> round, long apartNanos) {
        this.round = round;
        this.apartNanos = apartNanos;
        this.lastNanos = System.nanoTime() - apartNanos;
    }

    CompletableFuture<Long> join() {
        CompletableFuture<Long> shared;
        long restNanos;
        int place;
        synchronized (this) {
            next = next == null ? new CompletableFuture<>() : next;
            shared = next;
            restNanos = apartNanos - (System.nanoTime() - lastNanos);
            place = ++callers;
        }
        if (restNanos <= 0 || place == CALLERS) {
            begin(shared);
        } else if (place == 1) {
            CompletableFuture.delayedExecutor(restNanos, TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(() -> begin(shared));
        }
        return shared;
    }

    private void begin(CompletableFuture<Long> shared) {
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
