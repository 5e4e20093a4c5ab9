package io.raftkv.node.watch;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Reduces watch latency on a follower by polling for the commit index. A follower learns of a commit only from the
 * leader's next message, which may be a heartbeat interval away. While there are watchers, this class requests a
 * ReadIndex round, which makes the leader send a heartbeat immediately.
 *
 * <p>It polls immediately if an entry arrives when all earlier entries are applied. Under steady writes the next entry
 * carries the commit index, so it polls only after a short idle period.
 *
 * <p>A round may complete before the entry is committed. It may also stall until the next heartbeat, because the leader
 * reports a commit to a follower only after that follower has acknowledged the entry. Polls are therefore retried with
 * exponential backoff.
 */
final class CommitIndexPoller {
    private static final long IDLE_NANOS = Duration.ofMillis(2).toNanos();
    /** The delay after a round that completed too early. */
    private static final long RETRY_DELAY_NANOS = 100_000;
    /** The minimum wait for a pending round. The wait grows with the round-trip time to the leader. */
    private static final long MIN_TIMEOUT_NANOS = Duration.ofMillis(1).toNanos();

    private static final int MAX_DOUBLINGS = 10;
    private static final int MAX_ROUNDS_IN_FLIGHT = 8;
    private static final long MAX_BACKOFF_NANOS = Duration.ofMillis(100).toNanos();

    private final WatchBackend node;
    private final Executor executor;
    private final LongSupplier nanoClock;

    private volatile Appended appended = new Appended(0, 0);
    private volatile long appliedIndex;
    /**
     * The highest index confirmed by a round. Entries without commands trigger no apply callback, so only a round
     * reveals them.
     */
    private final AtomicLong confirmedIndex = new AtomicLong();

    // Confined to the watch thread.
    private int roundsInFlight;
    private Appended lastPolled;
    private int retries;
    private long quickestRoundNanos;
    private long nextRetryNanos;

    private record Appended(long index, long askNanos) {}

    CommitIndexPoller(WatchBackend node, Executor executor, LongSupplier nanoClock) {
        this.node = node;
        this.executor = executor;
        this.nanoClock = nanoClock;
    }

    /** Called by the thread that appends to the log. */
    void appended(long index) {
        appended = new Appended(index, nanoClock.getAsLong() + (isApplied(appended) ? 0 : IDLE_NANOS));
    }

    /** Called by the apply thread. */
    void applied(long index) {
        appliedIndex = index;
    }

    private boolean isApplied(Appended entries) {
        return entries.index() <= Math.max(appliedIndex, confirmedIndex.get());
    }

    /**
     * Starts a round if one is due.
     *
     * @return the nanoseconds until the next check
     */
    long poll() {
        Appended last = appended;
        if (roundsInFlight == MAX_ROUNDS_IN_FLIGHT || isApplied(last) || node.isLeader()) {
            return Long.MAX_VALUE;
        }
        long now = nanoClock.getAsLong();
        boolean isRetry = last.equals(lastPolled);
        long remainingNanos = (isRetry ? nextRetryNanos : last.askNanos()) - now;
        if (remainingNanos > 0) {
            return remainingNanos;
        }
        retries = isRetry ? Math.min(retries + 1, MAX_DOUBLINGS) : 0;
        lastPolled = last;
        long timeoutNanos = backoff(Math.max(MIN_TIMEOUT_NANOS, 2 * quickestRoundNanos));
        nextRetryNanos = now + timeoutNanos;
        roundsInFlight++;
        node.pollCommitIndex().whenComplete((index, failure) -> {
            if (failure == null) {
                confirmedIndex.accumulateAndGet(index, Math::max);
            }
            executor.execute(() -> onRoundComplete(now, failure == null));
        });
        return timeoutNanos;
    }

    private void onRoundComplete(long startNanos, boolean confirmed) {
        long now = nanoClock.getAsLong();
        roundsInFlight--;
        if (confirmed && (quickestRoundNanos == 0 || now - startNanos < quickestRoundNanos)) {
            quickestRoundNanos = now - startNanos;
        }
        if (roundsInFlight == 0) {
            nextRetryNanos = now + backoff(RETRY_DELAY_NANOS);
        }
    }

    private long backoff(long nanos) {
        return Math.min(nanos << retries, MAX_BACKOFF_NANOS);
    }
}
