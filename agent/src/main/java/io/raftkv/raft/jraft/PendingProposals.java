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
    private final Set<Proposal> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger closers = new AtomicInteger();

    /** @return false if the proposal must not be made; otherwise it is open until it has {@link #ended} */
    boolean admit(Proposal proposal) {
        // In this order: either a closer sees the proposal, or the proposal sees the closer.
        open.add(proposal);
        if (closers.get() == 0) {
            return true;
        }
        ended(proposal);
        return false;
    }

    void ended(Proposal proposal) {
        open.remove(proposal);
        if (closers.get() > 0) {
            synchronized (this) {
                notifyAll();
            }
        }
    }

    List<Proposal> all() {
        return List.copyOf(open);
    }

    /** Admits no more, waits for the open ones but no longer than {@code waitMax}, takes the step, and admits again. */
    <T> T whileNoneIsOpen(Duration waitMax, Supplier<T> step) {
        closers.incrementAndGet();
        try {
            awaitNone(System.nanoTime() + waitMax.toNanos());
            return step.get();
        } finally {
            closers.decrementAndGet();
        }
    }

    private synchronized void awaitNone(long deadlineNanos) {
        try {
            while (!open.isEmpty() && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
