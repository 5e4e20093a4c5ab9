package io.raftkv.node.watch;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.node.cluster.ServingGate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Manages the lifecycle of a node's watchers. Runs the ReadIndex rounds that start watches and confirm bookmarks, and
 * ends watches that time out or can no longer be served. Confined to the {@link WatchHub} thread.
 */
final class WatcherRegistry {
    static final long CHECK_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
    /** The interval between ReadIndex rounds while there are watchers, so that the node detects a partition. */
    private static final long PROBE_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    /**
     * The number of checks over which a draining node ends its watches, so that clients do not all reconnect at once.
     */
    private static final int DRAIN_STEPS = 20;
    /** Replaces {@link WatchLimits#write} while other watchers wait for memory that slow clients hold. */
    private static final long LOW_MEMORY_WRITE_TIMEOUT_NANOS =
            Duration.ofSeconds(1).toNanos();

    private static final WatchTermination PARTITIONED = new WatchTermination(
            ErrorCode.NO_LEADER,
            "this node cannot confirm that it has every acknowledged write: it lags behind, or cannot"
                    + " reach the leader. Use another node");
    private static final WatchTermination LOAD_TIMED_OUT =
            new WatchTermination(ErrorCode.OVERLOADED, "too many watchers are waiting for their initial content");

    private final WatchBackend node;
    private final Executor executor;
    private final LongSupplier nanoClock;
    private final WatchLimits limits;
    private final WatchDispatcher watchDispatcher;
    private final Set<Watcher> all = new LinkedHashSet<>();
    private List<Watcher> forNextRound = new ArrayList<>();

    private long nextCheckNanos;
    private int roundsInFlight;
    private long confirmedNanos;
    /** The start of the first round since the last successful one, or {@code null} if there is none. */
    private Long unconfirmedSinceNanos;

    private int drainBatchSize;
    private boolean stopping;

    WatcherRegistry(
            WatchBuffer buffer, WatchBackend node, Executor executor, LongSupplier nanoClock, WatchLimits limits) {
        this.node = node;
        this.executor = executor;
        this.nanoClock = nanoClock;
        this.limits = limits;
        this.watchDispatcher = new WatchDispatcher(buffer, node, executor, nanoClock, limits.heldBytes());
        this.nextCheckNanos = nanoClock.getAsLong();
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    void open(Watcher watcher) {
        if (all.isEmpty()) {
            unconfirmedSinceNanos = null;
        }
        all.add(watcher);
        watcher.bookmarkDueNanos = watcher.openedNanos
                + watcher.request.timeout().orElse(limits.bookmark()).toNanos();
        rejection()
                .filter(rejection -> rejection.code() != ErrorCode.DRAINING || endsWithDrain(watcher))
                .ifPresentOrElse(
                        rejection -> watchDispatcher.end(watcher, WatchDispatcher.terminationFor(rejection)),
                        () -> requestRound(watcher));
    }

    long deliveredRevision(Watcher watcher) {
        return watchDispatcher.deliveredRevision(watcher);
    }

    void beginShutdown() {
        stopping = true;
    }

    /** A stopping node ends its watches while it still serves other requests. */
    private Optional<ApiException> rejection() {
        Optional<ApiException> rejection = node.rejection();
        return rejection.isEmpty() && stopping
                ? Optional.of(new ApiException(ErrorCode.DRAINING, ServingGate.STOPPING.text()))
                : rejection;
    }

    private boolean endsWithDrain(Watcher watcher) {
        return stopping || !watcher.watchSink.survivesDrain();
    }

    void onSent(Watcher watcher) {
        if (watcher.stage != WatcherStage.CLOSED) {
            watcher.bookmarkDueNanos =
                    watcher.writingSinceNanos + limits.bookmark().toNanos();
            watchDispatcher.onSent(watcher);
        }
    }

    void requestBookmark(Watcher watcher) {
        watcher.bookmarkDueNanos = nanoClock.getAsLong();
    }

    void close(Watcher watcher) {
        all.remove(watcher);
        watchDispatcher.close(watcher);
    }

    void endAll(WatchTermination reason) {
        all.forEach(watcher -> watchDispatcher.end(watcher, reason));
    }

    void disconnectAll() {
        List.copyOf(all).forEach(this::disconnect);
    }

    private void disconnect(Watcher watcher) {
        close(watcher);
        watcher.watchSink.disconnect();
    }

    /**
     * Runs all due work.
     *
     * @return the nanoseconds until more work is due, unless an event arrives first
     */
    long runOnce() {
        long now = nanoClock.getAsLong();
        boolean probeDue = false;
        if (now - nextCheckNanos >= 0) {
            nextCheckNanos = now + CHECK_INTERVAL_NANOS;
            check(now);
            probeDue = !all.isEmpty() && roundsInFlight == 0 && now - confirmedNanos >= PROBE_INTERVAL_NANOS;
        }
        if (probeDue || !forNextRound.isEmpty()) {
            beginRound(now);
        }
        return watchDispatcher.deliver() ? 0 : nextCheckNanos - nanoClock.getAsLong();
    }

    private void check(long now) {
        if (unconfirmedSinceNanos != null
                && now - unconfirmedSinceNanos >= limits.doubt().toNanos()) {
            unconfirmedSinceNanos = null;
            endAll(PARTITIONED);
        }
        checkServingGate();

        List<Watcher> stalled = new ArrayList<>();
        for (Watcher watcher : all) {
            if (watcher.writing && now - watcher.writingSinceNanos >= writeTimeoutNanos(watcher)) {
                watchDispatcher.recordRejectionIfFull();
                stalled.add(watcher);
            } else if (watcher.isLive()) {
                check(watcher, now);
            }
        }
        stalled.forEach(this::disconnect);
    }

    private long writeTimeoutNanos(Watcher watcher) {
        return watchDispatcher.isBlockedBy(watcher)
                ? LOW_MEMORY_WRITE_TIMEOUT_NANOS
                : limits.write().toNanos();
    }

    private void check(Watcher watcher, long now) {
        if (!watcher.watchSink.isAuthorized()) {
            watchDispatcher.end(watcher, WatchDispatcher.REVOKED);
        } else if (watcher.stage == WatcherStage.LOADING) {
            if (now - watcher.loadingSinceNanos >= limits.doubt().toNanos()) {
                watchDispatcher.recordRejectionIfFull();
                watchDispatcher.end(watcher, LOAD_TIMED_OUT);
            }
        } else if (now - watcher.bookmarkDueNanos >= 0
                && !watcher.awaitingReadIndex
                && !watcher.bookmarkPending
                && !watcher.writing) {
            requestRound(watcher);
        }
    }

    private void checkServingGate() {
        Optional<ApiException> rejection = rejection();
        if (rejection.isEmpty()) {
            drainBatchSize = 0;
            return;
        }
        WatchTermination reason = WatchDispatcher.terminationFor(rejection.get());
        if (reason.code() != ErrorCode.DRAINING) {
            endAll(reason);
            return;
        }
        drainBatchSize = Math.max(drainBatchSize, (all.size() + DRAIN_STEPS - 1) / DRAIN_STEPS);
        all.stream()
                .filter(Watcher::isLive)
                .filter(this::endsWithDrain)
                .limit(drainBatchSize)
                .toList()
                .forEach(one -> watchDispatcher.endWithBookmark(one, reason));
    }

    private void requestRound(Watcher watcher) {
        watcher.awaitingReadIndex = true;
        forNextRound.add(watcher);
    }

    /** Starts a ReadIndex round, which is valid only for watchers that requested it before it started. */
    private void beginRound(long now) {
        List<Watcher> waiters = forNextRound;
        forNextRound = new ArrayList<>();
        roundsInFlight++;
        if (unconfirmedSinceNanos == null) {
            unconfirmedSinceNanos = now;
        }
        node.awaitReadIndex().whenComplete((index, failure) -> executor.execute(() -> endRound(waiters, failure)));
    }

    private void endRound(List<Watcher> waiters, Throwable failure) {
        roundsInFlight--;
        if (failure == null) {
            confirmedNanos = nanoClock.getAsLong();
            unconfirmedSinceNanos = null;
        }
        for (Watcher watcher : waiters) {
            // An established watcher retries at the next check, so that an election does not end its watch.
            watcher.awaitingReadIndex = false;
            if (watcher.stage == WatcherStage.STARTING && failure == null) {
                watchDispatcher.begin(watcher);
            } else if (watcher.stage == WatcherStage.STARTING) {
                watchDispatcher.end(watcher, WatchDispatcher.terminationFor(failure));
            } else if (watcher.stage == WatcherStage.FOLLOWING && failure == null) {
                watchDispatcher.scheduleBookmark(watcher);
            }
        }
    }
}
