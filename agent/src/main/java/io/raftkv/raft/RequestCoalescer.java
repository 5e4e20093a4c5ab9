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
    private final long patienceNanos;
    private final int roundsMax;

    private int running;
    private long youngestBegan;
    private boolean watched;
    private List<CompletableFuture<T>> gathering = new ArrayList<>();

    /**
     * One round at a time, however long it takes.
     *
     * @param waitingMax callers that may wait for one round; one more is refused as overload
     */
    public RequestCoalescer(Supplier<CompletableFuture<T>> operation, int waitingMax) {
        this(operation, waitingMax, Duration.ofNanos(Long.MAX_VALUE), 1);
    }

    /**
     * @param patience how long callers wait for an earlier round before another one starts next to it
     * @param roundsMax how many rounds may run at the same time
     */
    public RequestCoalescer(
            Supplier<CompletableFuture<T>> operation, int waitingMax, Duration patience, int roundsMax) {
        Check.argument(waitingMax >= 1, "waitingMax below 1: %s", waitingMax);
        Check.argument(roundsMax >= 1, "roundsMax below 1: %s", roundsMax);
        this.operation = operation;
        this.waitingMax = waitingMax;
        this.patienceNanos = patience.toNanos();
        this.roundsMax = roundsMax;
    }

    /** Asks for the result of a round that starts after this call. */
    public CompletableFuture<T> join() {
        CompletableFuture<T> caller = new CompletableFuture<>();
        synchronized (this) {
            if (running > 0) {
                if (gathering.size() >= waitingMax) {
                    return CompletableFuture.failedFuture(new ProposalRejectedException(
                            ProposalRejectionReason.OVERLOADED,
                            "too many reads are waiting for confirmation (" + gathering.size() + ")"));
                }
                gathering.add(caller);
                watch();
                return caller;
            }
            running = 1;
            youngestBegan = System.nanoTime();
        }
        begin(List.of(caller));
        return caller;
    }

    private void begin(List<CompletableFuture<T>> callers) {
        CompletableFuture<T> round;
        try {
            round = operation.get();
        } catch (RuntimeException e) {
            round = CompletableFuture.failedFuture(e);
        }
        round.whenComplete((value, failure) -> end(callers, value, failure));
    }

    private void end(List<CompletableFuture<T>> callers, T value, Throwable failure) {
        List<CompletableFuture<T>> next;
        synchronized (this) {
            next = gathering;
            if (next.isEmpty()) {
                running--;
            } else {
                gathering = new ArrayList<>();
                youngestBegan = System.nanoTime();
            }
        }
        // Starts the next round first, because callers of this one may keep this thread busy.
        if (!next.isEmpty()) {
            begin(next);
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
    private synchronized void watch() {
        if (!watched && roundsMax > 1) {
            watched = true;
            long left = Math.max(0, patienceNanos - (System.nanoTime() - youngestBegan));
            Executor later = CompletableFuture.delayedExecutor(left, TimeUnit.NANOSECONDS);
            later.execute(this::overtake);
        }
    }

    private void overtake() {
        List<CompletableFuture<T>> next = List.of();
        synchronized (this) {
            watched = false;
            if (gathering.isEmpty()) {
                return;
            }
            if (running < roundsMax && System.nanoTime() - youngestBegan >= patienceNanos) {
                next = gathering;
                gathering = new ArrayList<>();
                running++;
                youngestBegan = System.nanoTime();
            } else if (running < roundsMax) {
                watch();
            }
        }
        if (!next.isEmpty()) {
            begin(next);
        }
    }
}
