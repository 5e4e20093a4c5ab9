package io.raftkv.raft;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Times out futures in a periodic sweep, up to 50 ms late. {@link CompletableFuture#orTimeout} wakes its timer thread
 * for every request of a sequential client, although almost none of them time out. No sweep runs while no future is
 * pending.
 */
public final class CoarseTimeouts {
    private static final Executor NEXT_SWEEP =
            CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);
    private static final Map<CompletableFuture<?>, Long> DEADLINES_NANOS = new ConcurrentHashMap<>();
    private static final AtomicBoolean SWEEP_SCHEDULED = new AtomicBoolean();

    private CoarseTimeouts() {}

    /** Fails the future with {@link TimeoutException} unless it completes in time, and returns it. */
    public static <T> CompletableFuture<T> failAfter(Duration timeout, CompletableFuture<T> future) {
        DEADLINES_NANOS.put(future, System.nanoTime() + timeout.toNanos());
        future.whenComplete((value, failure) -> DEADLINES_NANOS.remove(future));
        scheduleSweep();
        return future;
    }

    private static void scheduleSweep() {
        if (SWEEP_SCHEDULED.compareAndSet(false, true)) {
            NEXT_SWEEP.execute(CoarseTimeouts::sweep);
        }
    }

    private static void sweep() {
        SWEEP_SCHEDULED.set(false);
        long now = System.nanoTime();
        DEADLINES_NANOS.forEach((future, deadline) -> {
            if (now - deadline >= 0) {
                future.completeExceptionally(new TimeoutException());
            } else {
                scheduleSweep();
            }
        });
    }
}
