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
    private static final long SILENCE_NANOS = Duration.ofMillis(2).toNanos();
    /** After a round that ended too early. */
    private static final long PAUSE_NANOS = 100_000;
    /** With a round that has not ended; longer where the leader is far away. */
    private static final long PATIENCE_NANOS_MIN = Duration.ofMillis(1).toNanos();

    private static final int DOUBLINGS_MAX = 10;
    private static final int ROUNDS_MAX = 8;
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(100).toNanos();

    private final WatchBackend node;
    private final Executor thread;
    private final LongSupplier nanoClock;

    private volatile Appended appended = new Appended(0, 0);
    private volatile long appliedIndex;
    /** Entries without commands are applied unheard; only a round tells of them. */
    private final AtomicLong confirmedIndex = new AtomicLong();

    // Of the thread of the watches alone.
    private int rounds;
    private Appended askedFor;
    private int repeats;
    private long quickestRoundNanos;
    private long againNanos;

    private record Appended(long index, long askNanos) {}

    CommitIndexPoller(WatchBackend node, Executor thread, LongSupplier nanoClock) {
        this.node = node;
        this.thread = thread;
        this.nanoClock = nanoClock;
    }

    /** Called by the thread that appends to the log. */
    void appended(long index) {
        appended = new Appended(index, nanoClock.getAsLong() + (isKnown(appended) ? 0 : SILENCE_NANOS));
    }

    /** Called by the apply thread. */
    void applied(long index) {
        appliedIndex = index;
    }

    private boolean isKnown(Appended entries) {
        return entries.index() <= Math.max(appliedIndex, confirmedIndex.get());
    }

    /** Asks if it is time. @return after how many nanoseconds it wants to look again */
    long look() {
        Appended last = appended;
        if (rounds == ROUNDS_MAX || isKnown(last) || node.leads()) {
            return Long.MAX_VALUE;
        }
        long now = nanoClock.getAsLong();
        boolean again = last.equals(askedFor);
        long left = (again ? againNanos : last.askNanos()) - now;
        if (left > 0) {
            return left;
        }
        repeats = again ? Math.min(repeats + 1, DOUBLINGS_MAX) : 0;
        askedFor = last;
        long patience = doubled(Math.max(PATIENCE_NANOS_MIN, 2 * quickestRoundNanos));
        againNanos = now + patience;
        rounds++;
        node.promptLeader().whenComplete((index, failure) -> {
            if (failure == null) {
                confirmedIndex.accumulateAndGet(index, Math::max);
            }
            thread.execute(() -> ended(now, failure == null));
        });
        return patience;
    }

    private void ended(long begunNanos, boolean confirmed) {
        long now = nanoClock.getAsLong();
        rounds--;
        if (confirmed && (quickestRoundNanos == 0 || now - begunNanos < quickestRoundNanos)) {
            quickestRoundNanos = now - begunNanos;
        }
        if (rounds == 0) {
            againNanos = now + doubled(PAUSE_NANOS);
        }
    }

    private long doubled(long nanos) {
        return Math.min(nanos << repeats, PAUSE_NANOS_MAX);
    }
}
