package io.raftkv.raft;

import io.raftkv.util.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Coalesces concurrent requests into rounds of one expensive operation. A caller never receives the result of a round
 * that started before its call, so callers that arrive during a round wait for the next. The next round starts when the
 * current round ends or, if overlap is allowed, takes too long. Thread-safe.
 *
 * @param <T> the result of a round
 */
public final class RequestCoalescer<T> {
    private final Supplier<CompletableFuture<T>> operation;
    private final int waitingMax;
    private final long overlapDelayNanos;
    private final int roundsMax;

    private int running;
    private long lastStartNanos;
    private boolean checkScheduled;
    private List<CompletableFuture<T>> waiters = new ArrayList<>();

    /**
     * Creates a coalescer whose rounds never overlap.
     *
     * @param waitingMax the maximum number of callers waiting for a round; further callers are rejected as overload
     */
    public RequestCoalescer(Supplier<CompletableFuture<T>> operation, int waitingMax) {
        this(operation, waitingMax, Duration.ofNanos(Long.MAX_VALUE), 1);
    }

    /**
     * Creates a coalescer whose rounds may overlap.
     *
     * @param overlapDelay the time to wait for a running round before starting another concurrently
     * @param roundsMax the maximum number of concurrent rounds
     */
    public RequestCoalescer(
            Supplier<CompletableFuture<T>> operation, int waitingMax, Duration overlapDelay, int roundsMax) {
        Check.argument(waitingMax >= 1, "waitingMax below 1: %s", waitingMax);
        Check.argument(roundsMax >= 1, "roundsMax below 1: %s", roundsMax);
        this.operation = operation;
        this.waitingMax = waitingMax;
        this.overlapDelayNanos = overlapDelay.toNanos();
        this.roundsMax = roundsMax;
    }

    /** Returns the result of a round that starts after this call. */
    public CompletableFuture<T> join() {
        CompletableFuture<T> caller = new CompletableFuture<>();
        synchronized (this) {
            if (running > 0) {
                if (waiters.size() >= waitingMax) {
                    return CompletableFuture.failedFuture(new ProposalRejectedException(
                            ProposalRejectionReason.OVERLOADED,
                            "too many reads are waiting for confirmation (" + waiters.size() + ")"));
                }
                waiters.add(caller);
                scheduleCheck();
                return caller;
            }
            running = 1;
            lastStartNanos = System.nanoTime();
        }
        startRound(List.of(caller));
        return caller;
    }

    private void startRound(List<CompletableFuture<T>> callers) {
        CompletableFuture<T> round;
        try {
            round = operation.get();
        } catch (RuntimeException e) {
            round = CompletableFuture.failedFuture(e);
        }
        round.whenComplete((value, failure) -> completeRound(callers, value, failure));
    }

    private void completeRound(List<CompletableFuture<T>> callers, T value, Throwable failure) {
        List<CompletableFuture<T>> next;
        synchronized (this) {
            next = waiters;
            if (next.isEmpty()) {
                running--;
            } else {
                waiters = new ArrayList<>();
                lastStartNanos = System.nanoTime();
            }
        }
        // Start the next round first, because this round's callbacks may keep the thread busy.
        if (!next.isEmpty()) {
            startRound(next);
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        for (CompletableFuture<T> caller : callers) {
            if (cause == null) {
                caller.complete(value);
            } else {
                caller.completeExceptionally(cause);
            }
        }
    }

    /** Schedules a check for the end of the overlap delay. At most one check is pending. */
    private synchronized void scheduleCheck() {
        if (!checkScheduled && roundsMax > 1) {
            checkScheduled = true;
            long remainingNanos = Math.max(0, overlapDelayNanos - (System.nanoTime() - lastStartNanos));
            Executor later = CompletableFuture.delayedExecutor(remainingNanos, TimeUnit.NANOSECONDS);
            later.execute(this::startOverlappingRound);
        }
    }

    private void startOverlappingRound() {
        List<CompletableFuture<T>> next = List.of();
        synchronized (this) {
            checkScheduled = false;
            if (waiters.isEmpty()) {
                return;
            }
            if (running < roundsMax && System.nanoTime() - lastStartNanos >= overlapDelayNanos) {
                next = waiters;
                waiters = new ArrayList<>();
                running++;
                lastStartNanos = System.nanoTime();
            } else if (running < roundsMax) {
                scheduleCheck();
            }
        }
        if (!next.isEmpty()) {
            startRound(next);
        }
    }
}
