package io.raftkv.raft;

import io.raftkv.util.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Coalesces concurrent requests into rounds of one expensive operation. A caller never receives the result of a round
 * that started before its call, so callers that arrive during a round wait for the next. The next round starts when the
 * current round ends or, if overlap is allowed, takes too long. Thread-safe.
 *
 * <p>If overlap is allowed, a caller also starts the next round itself unless a round has just started. Otherwise, most
 * callers would wait for two network round trips.
 *
 * @param <T> the result of a round
 */
public final class RequestCoalescer<T> {
    /** Limits the rate of pipelined rounds, because each round costs CPU time on several nodes. */
    static final long PIPELINE_INTERVAL_NANOS = TimeUnit.MICROSECONDS.toNanos(500);
    /** With this many rounds running, another round starts only after the overlap delay. */
    static final int PIPELINE_DEPTH = 4;

    private final Supplier<CompletableFuture<T>> operation;
    private final int waitingMax;
    private final long overlapDelayNanos;
    private final int roundsMax;
    private final LongSupplier nanoClock;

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
        this(operation, waitingMax, Duration.ofNanos(Long.MAX_VALUE), 1, System::nanoTime);
    }

    /**
     * Creates a coalescer whose rounds may overlap.
     *
     * @param overlapDelay the time to wait for a running round before starting another concurrently
     * @param roundsMax the maximum number of concurrent rounds
     */
    public RequestCoalescer(
            Supplier<CompletableFuture<T>> operation,
            int waitingMax,
            Duration overlapDelay,
            int roundsMax,
            LongSupplier nanoClock) {
        Check.argument(waitingMax >= 1, "waitingMax below 1: %s", waitingMax);
        Check.argument(roundsMax >= 1, "roundsMax below 1: %s", roundsMax);
        this.operation = operation;
        this.waitingMax = waitingMax;
        this.overlapDelayNanos = overlapDelay.toNanos();
        this.roundsMax = roundsMax;
        this.nanoClock = nanoClock;
    }

    /** Returns the result of a round that starts after this call. */
    public CompletableFuture<T> join() {
        CompletableFuture<T> caller = new CompletableFuture<>();
        List<CompletableFuture<T>> callers;
        synchronized (this) {
            if (waiters.size() >= waitingMax) {
                return CompletableFuture.failedFuture(new ProposalRejectedException(
                        ProposalRejectionReason.OVERLOADED,
                        "too many reads are waiting for confirmation (" + waiters.size() + ")"));
            }
            waiters.add(caller);
            if (running > 0 && !mayPipeline()) {
                scheduleCheck();
                return caller;
            }
            callers = takeWaiters();
        }
        startRound(callers);
        return caller;
    }

    private boolean mayPipeline() {
        return running < Math.min(PIPELINE_DEPTH, roundsMax) && nanosSinceLastStart() >= PIPELINE_INTERVAL_NANOS;
    }

    private long nanosSinceLastStart() {
        return nanoClock.getAsLong() - lastStartNanos;
    }

    /** Counts a new round and returns its callers. The round must be started after the lock is released. */
    private List<CompletableFuture<T>> takeWaiters() {
        List<CompletableFuture<T>> callers = waiters;
        waiters = new ArrayList<>();
        running++;
        lastStartNanos = nanoClock.getAsLong();
        return callers;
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
            running--;
            next = waiters.isEmpty() ? List.of() : takeWaiters();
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
            long remainingNanos = Math.max(0, overlapDelayNanos - nanosSinceLastStart());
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
            if (running < roundsMax && nanosSinceLastStart() >= overlapDelayNanos) {
                next = takeWaiters();
            } else if (running < roundsMax) {
                scheduleCheck();
            }
        }
        if (!next.isEmpty()) {
            startRound(next);
        }
    }
}
