package io.raftkv.node.watch;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A follower learns that an entry is committed only from the leader's next message, which may be a heartbeat away. While
 * somebody watches here, this asks for a ReadIndex round: that makes the leader send a heartbeat at once.
 *
 * <p>It asks at once for an entry that comes when all before it are applied. Where entries follow each other closely, the
 * next one brings the news for free, so it asks only when none has come for a moment.
 *
 * <p>A round may not help. It ends too early if the entry is not committed yet. Or it hangs until the next heartbeat: the
 * leader tells a follower of no entry whose confirmation it has not got from it. So this asks again, ever more rarely.
 */
final class CommitIndexPoller {
    private static final long IDLE_NANOS = Duration.ofMillis(2).toNanos();
    /** After a round that ended too early. */
    private static final long RETRY_DELAY_NANOS = 100_000;
    /** With a round that has not ended; longer where the leader is far away. */
    private static final long MIN_TIMEOUT_NANOS = Duration.ofMillis(1).toNanos();

    private static final int MAX_DOUBLINGS = 10;
    private static final int MAX_ROUNDS_IN_FLIGHT = 8;
    private static final long MAX_BACKOFF_NANOS = Duration.ofMillis(100).toNanos();

    private final WatchBackend node;
    private final Executor executor;
    private final LongSupplier nanoClock;

    private volatile Appended appended = new Appended(0, 0);
    private volatile long appliedIndex;
    /** Entries without commands are applied unheard; only a round tells of them. */
    private final AtomicLong confirmedIndex = new AtomicLong();

    // Of the thread of the watches alone.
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

    /** Asks if it is time. @return after how many nanoseconds it wants to look again */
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
