package io.raftkv.node.watch;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * All watchers of a node, and what time does to them: the rounds that begin them and prove their silence, and the
 * reasons for which they end. Used by the thread of {@link WatchHub} alone.
 */
final class WatcherRegistry {
    static final long LOOK_NANOS = Duration.ofMillis(100).toNanos();
    /** So often a round is asked for while anybody watches, so that a node that is cut off notices it. */
    private static final long PULSE_NANOS = Duration.ofSeconds(1).toNanos();
    /** The watchers of a node that is drained end in so many looks, so that not all clients return at once. */
    private static final int DRAIN_LOOKS = 20;
    /** In place of {@link WatchLimits#write}, while others wait for the memory that slow clients hold. */
    private static final long HARD_PRESSED_WRITE_NANOS = Duration.ofSeconds(1).toNanos();

    private static final WatchTermination CUT_OFF = new WatchTermination(
            ErrorCode.NO_LEADER,
            "this node cannot confirm that it has every acknowledged write: it lags behind, or cannot"
                    + " reach the leader. Use another node");
    private static final WatchTermination CROWDED =
            new WatchTermination(ErrorCode.OVERLOADED, "too many watchers are waiting for their initial content");

    private final WatchBackend node;
    private final Executor thread;
    private final LongSupplier nanoClock;
    private final WatchLimits limits;
    private final WatchDispatcher deliveries;
    private final Set<Watcher> all = new LinkedHashSet<>();
    private List<Watcher> forNextRound = new ArrayList<>();

    private long nextLookNanos;
    private int rounds;
    private long confirmedNanos;
    /** When the first round began that no confirmed one has followed; {@code null} if there is none. */
    private Long doubtSinceNanos;

    private int drainedPerLook;

    WatcherRegistry(
            WatchBuffer history, WatchBackend node, Executor thread, LongSupplier nanoClock, WatchLimits limits) {
        this.node = node;
        this.thread = thread;
        this.nanoClock = nanoClock;
        this.limits = limits;
        this.deliveries = new WatchDispatcher(history, node, thread, nanoClock, limits.heldBytes());
        this.nextLookNanos = nanoClock.getAsLong();
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    void open(Watcher watcher) {
        if (all.isEmpty()) {
            doubtSinceNanos = null;
        }
        all.add(watcher);
        watcher.bookmarkDueNanos = watcher.openedNanos
                + watcher.request.patience().orElse(limits.bookmark()).toNanos();
        node.refusal()
                .ifPresentOrElse(
                        refusal -> deliveries.end(watcher, WatchDispatcher.endingOf(refusal)), () -> askRound(watcher));
    }

    void sent(Watcher watcher) {
        if (watcher.stage != WatcherStage.CLOSED) {
            watcher.bookmarkDueNanos =
                    watcher.writingSinceNanos + limits.bookmark().toNanos();
            deliveries.sent(watcher);
        }
    }

    void hurry(Watcher watcher) {
        watcher.bookmarkDueNanos = nanoClock.getAsLong();
    }

    void close(Watcher watcher) {
        all.remove(watcher);
        deliveries.close(watcher);
    }

    void endAll(WatchTermination why) {
        all.forEach(watcher -> deliveries.end(watcher, why));
    }

    void disconnectAll() {
        List.copyOf(all).forEach(this::disconnect);
    }

    private void disconnect(Watcher watcher) {
        close(watcher);
        watcher.receiver.disconnect();
    }

    /** Does what is due. @return after how many nanoseconds more will be, unless something happens before */
    long work() {
        long now = nanoClock.getAsLong();
        boolean pulse = false;
        if (now - nextLookNanos >= 0) {
            nextLookNanos = now + LOOK_NANOS;
            look(now);
            pulse = !all.isEmpty() && rounds == 0 && now - confirmedNanos >= PULSE_NANOS;
        }
        if (pulse || !forNextRound.isEmpty()) {
            beginRound(now);
        }
        return deliveries.deliver() ? 0 : nextLookNanos - nanoClock.getAsLong();
    }

    private void look(long now) {
        if (doubtSinceNanos != null && now - doubtSinceNanos >= limits.doubt().toNanos()) {
            doubtSinceNanos = null;
            endAll(CUT_OFF);
        }
        lookAtGate();
        long writeNanos = deliveries.isShortOfMemory()
                ? HARD_PRESSED_WRITE_NANOS
                : limits.write().toNanos();
        List<Watcher> stalled = new ArrayList<>();
        for (Watcher watcher : all) {
            if (watcher.writing && now - watcher.writingSinceNanos >= writeNanos) {
                stalled.add(watcher);
            } else if (watcher.isLive()) {
                look(watcher, now);
            }
        }
        stalled.forEach(this::disconnect);
    }

    private void look(Watcher watcher, long now) {
        if (!watcher.receiver.isAllowed()) {
            deliveries.end(watcher, WatchDispatcher.REVOKED);
        } else if (watcher.stage == WatcherStage.LOADING) {
            if (now - watcher.loadingSinceNanos >= limits.doubt().toNanos()) {
                deliveries.end(watcher, CROWDED);
            }
        } else if (now - watcher.bookmarkDueNanos >= 0
                && !watcher.awaitsRound
                && !watcher.owedBookmark
                && !watcher.writing) {
            askRound(watcher);
        }
    }

    private void lookAtGate() {
        Optional<ApiException> refusal = node.refusal();
        if (refusal.isEmpty()) {
            drainedPerLook = 0;
            return;
        }
        WatchTermination why = WatchDispatcher.endingOf(refusal.get());
        if (why.code() != ErrorCode.DRAINING) {
            endAll(why);
            return;
        }
        drainedPerLook = Math.max(drainedPerLook, (all.size() + DRAIN_LOOKS - 1) / DRAIN_LOOKS);
        all.stream()
                .filter(Watcher::isLive)
                .limit(drainedPerLook)
                .toList()
                .forEach(one -> deliveries.sendAway(one, why));
    }

    private void askRound(Watcher watcher) {
        watcher.awaitsRound = true;
        forNextRound.add(watcher);
    }

    /** It counts for those who asked before it began. */
    private void beginRound(long now) {
        List<Watcher> askers = forNextRound;
        forNextRound = new ArrayList<>();
        rounds++;
        if (doubtSinceNanos == null) {
            doubtSinceNanos = now;
        }
        node.confirm().whenComplete((index, failure) -> thread.execute(() -> endRound(askers, failure)));
    }

    private void endRound(List<Watcher> askers, Throwable failure) {
        rounds--;
        if (failure == null) {
            confirmedNanos = nanoClock.getAsLong();
            doubtSinceNanos = null;
        }
        for (Watcher watcher : askers) {
            // Who follows already asks again with the next look: an election is no reason to end.
            watcher.awaitsRound = false;
            if (watcher.stage == WatcherStage.STARTING && failure == null) {
                deliveries.begin(watcher);
            } else if (watcher.stage == WatcherStage.STARTING) {
                deliveries.end(watcher, WatchDispatcher.endingOf(failure));
            } else if (watcher.stage == WatcherStage.FOLLOWING && failure == null) {
                deliveries.oweBookmark(watcher);
            }
        }
    }
}
