package io.raftkv.raft.jraft;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Tracks the proposals whose outcome is not yet known. Thread-safe. */
final class PendingProposals {
    private final Set<Proposal> pending = ConcurrentHashMap.newKeySet();
    private final AtomicInteger drainers = new AtomicInteger();

    /**
     * Registers a proposal, which is pending until {@link #onCompleted} is called.
     *
     * @return false if the proposal must be rejected
     */
    boolean admit(Proposal proposal) {
        // The order ensures that either a draining thread sees the proposal, or this thread sees the drain.
        pending.add(proposal);
        if (drainers.get() == 0) {
            return true;
        }
        onCompleted(proposal);
        return false;
    }

    void onCompleted(Proposal proposal) {
        pending.remove(proposal);
        if (drainers.get() > 0) {
            synchronized (this) {
                notifyAll();
            }
        }
    }

    List<Proposal> all() {
        return List.copyOf(pending);
    }

    /**
     * Stops admitting proposals, waits up to {@code timeout} for the pending proposals, runs the action and resumes
     * admission.
     */
    <T> T drainAndRun(Duration timeout, Supplier<T> action) {
        drainers.incrementAndGet();
        try {
            awaitEmpty(System.nanoTime() + timeout.toNanos());
            return action.get();
        } finally {
            drainers.decrementAndGet();
        }
    }

    private synchronized void awaitEmpty(long deadlineNanos) {
        try {
            while (!pending.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
