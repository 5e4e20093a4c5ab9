package io.raftkv.raft.jraft;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The proposals whose outcome is not known yet. Safe for any thread. */
final class PendingProposals {
    private final Set<Proposal> pending = ConcurrentHashMap.newKeySet();
    private final AtomicInteger drainers = new AtomicInteger();

    /** @return false if the proposal must not be made; otherwise it is open until it has {@link #onCompleted} */
    boolean admit(Proposal proposal) {
        // In this order: either a closer sees the proposal, or the proposal sees the closer.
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

    /** Admits no more, waits for the open ones but no longer than {@code timeout}, takes the step, and admits again. */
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
