package io.raftkv.node.watch;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * A follower learns that an entry is committed only from the leader's next message, which may be a heartbeat away. While
 * somebody watches here, this asks for a ReadIndex round: that makes the leader send a heartbeat at once.
 *
 * <p>It asks at once for an entry that comes when all before it are applied. Where entries follow each other closely, the
 * next one brings the news for free, so it asks only when none has come for a moment.
 */
final class PromptFollower {
    private static final long SILENCE_NANOS = Duration.ofMillis(2).toNanos();
    // Between rounds that did not help: the entry is not committed yet, or there is no leader.
    private static final long PAUSE_NANOS_MIN = 100_000;
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(100).toNanos();

    private final WatchedNode node;
    private final Executor thread;
    private final LongSupplier nanoClock;

    private volatile Appended appended = new Appended(0, 0);
    private volatile long appliedIndex;
    /** Entries without commands are applied unheard; only a round tells of them. */
    private volatile long confirmedIndex;

    // Of the thread of the watches alone.
    private boolean asking;
    private Appended askedFor;
    private long pauseNanos;
    private long againNanos;

    private record Appended(long index, long askNanos) {}

    PromptFollower(WatchedNode node, Executor thread, LongSupplier nanoClock) {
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
        return entries.index() <= Math.max(appliedIndex, confirmedIndex);
    }

    /** Asks if it is time. @return after how many nanoseconds it wants to look again */
    long look() {
        Appended last = appended;
        if (asking || isKnown(last) || node.leads()) {
            return Long.MAX_VALUE;
        }
        boolean again = last.equals(askedFor);
        long left = (again ? againNanos : last.askNanos()) - nanoClock.getAsLong();
        if (left > 0) {
            return left;
        }
        pauseNanos = again ? Math.min(2 * pauseNanos, PAUSE_NANOS_MAX) : PAUSE_NANOS_MIN;
        askedFor = last;
        asking = true;
        node.confirm().whenComplete((index, failure) -> {
            if (failure == null) {
                confirmedIndex = index;
            }
            thread.execute(() -> {
                asking = false;
                againNanos = nanoClock.getAsLong() + pauseNanos;
            });
        });
        return Long.MAX_VALUE;
    }
}
