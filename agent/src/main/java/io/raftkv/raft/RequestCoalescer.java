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
 * Lets many callers share one expensive operation, but never gives a caller the result of a round that started before
 * its call. Callers that come during a round wait for the next one. That starts when the current round ends or, if this
 * is allowed, when it has taken too long. Safe for any thread.
 *
 * @param <T> what a round yields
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
     * One round at a time, however long it takes.
     *
     * @param waitingMax callers that may wait for one round; one more is refused as overload
     */
    public RequestCoalescer(Supplier<CompletableFuture<T>> operation, int waitingMax) {
        this(operation, waitingMax, Duration.ofNanos(Long.MAX_VALUE), 1);
    }

    /**
     * @param overlapDelay how long callers wait for an earlier round before another one starts next to it
     * @param roundsMax how many rounds may run at the same time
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

    /** Asks for the result of a round that starts after this call. */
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
        // Starts the next round first, because callers of this one may keep this thread busy.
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

    /** Schedules a check for when the patience is over. There is never more than one scheduled check. */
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
