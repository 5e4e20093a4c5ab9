package io.raftkv.node.watch;

import io.raftkv.command.StateHeader;
import io.raftkv.statemachine.AppliedChanges;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Serves a node's watches on a single thread. The thread starts with the first watcher and stays parked while there are
 * none. Thread-safe.
 */
public final class WatchHub implements AutoCloseable {
    /** Longer than a draining node takes to end all its watches. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(3);

    private final WatchBuffer buffer;
    private final LongSupplier nanoClock;
    private final WatcherRegistry watcherRegistry;

    /** Holds a few events for each watcher, so {@code watch.max_streams} bounds it. */
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

    private final Thread thread = DaemonThreads.create("raftkv-watch", this::run);
    private boolean started;
    private volatile boolean hasWatchers;
    private volatile boolean closed;
    /** Completed when no watcher is left. Confined to the watch thread. */
    private CompletableFuture<Boolean> allEnded;
    /** Confined to the watch thread. */
    private final List<ProgressRequest> progressRequests = new ArrayList<>();

    /** @param revision the state's current revision; the node is not called until the first watcher arrives */
    public WatchHub(WatchBackend node, long revision, WatchLimits limits) {
        this(node, revision, limits, System::nanoTime);
    }

    /**
     * Creates an instance with a custom clock, for callers that invoke {@link #register} and {@link #runOnce} instead
     * of starting the thread.
     */
    WatchHub(WatchBackend node, long revision, WatchLimits limits, LongSupplier nanoClock) {
        this.buffer = new WatchBuffer(Math.max(WatchBuffer.MIN_BYTES, limits.historyBytes()), revision);
        this.nanoClock = nanoClock;
        this.watcherRegistry = new WatcherRegistry(buffer, node, this::post, nanoClock, limits);
    }

    /** Buffers applied changes. Called by the apply thread once they are visible to reads. */
    public void onApplied(AppliedChanges trail, StateHeader header) {
        buffer.append(trail, header.revision(), nanoClock.getAsLong());
        if (hasWatchers) {
            LockSupport.unpark(thread);
        }
    }

    /** Resets the buffer after a snapshot has replaced the state. Called by the apply thread. */
    public void onStateReplaced(StateHeader header) {
        buffer.reset(header.revision());
        if (hasWatchers) {
            LockSupport.unpark(thread);
        }
    }

    /** Stops serving the changes up to a revision that has been applied, because their values were purged. */
    public void onPurged(long revision) {
        buffer.discardUpTo(revision);
    }

    /** Returns whether any watch, blocking query or lock request is waiting for changes. */
    public boolean hasWatchers() {
        return hasWatchers;
    }

    /** Returns a revision up to which all changes are visible to any later read. */
    public long revision() {
        return buffer.newest();
    }

    /** Returns the number of past revisions from which a watch can resume. */
    public long bufferedRevisions() {
        return Math.max(0, buffer.newest() - buffer.oldest());
    }

    /** Starts a watch. The {@code receiver} is always notified, possibly before this method returns. */
    public WatchSubscription open(WatchRequest request, WatchSink watchSink) {
        start();
        return register(request, watchSink);
    }

    WatchSubscription register(WatchRequest request, WatchSink watchSink) {
        Handle handle = new Handle(request, watchSink);
        post(() -> {
            // Set before the watcher reads the buffer, to avoid a lost wakeup.
            hasWatchers = true;
            watcherRegistry.open(handle.watcher);
        });
        return handle;
    }

    /** Evaluates the request until it completes. At least one watch must have been opened. */
    public void requestProgress(ProgressRequest request) {
        post(() -> progressRequests.add(request));
    }

    private synchronized void start() {
        if (!started) {
            started = true;
            thread.start();
        }
    }

    /**
     * Waits until all watchers have been notified that the node stopped serving, and disconnects those that do not
     * read.
     */
    public void awaitEnded() {
        post(watcherRegistry::beginShutdown);
        if (!hasWatchers) {
            return;
        }
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        post(() -> allEnded = ended);
        if (!ended.completeOnTimeout(false, SHUTDOWN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join()) {
            post(watcherRegistry::disconnectAll);
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    private void post(Runnable event) {
        inbox.add(event);
        LockSupport.unpark(thread);
    }

    private void run() {
        while (!closed) {
            long idleNanos = runOnce();
            if (!inbox.isEmpty()) {
                continue;
            }
            if (hasWatchers) {
                LockSupport.parkNanos(this, idleNanos);
            } else {
                LockSupport.park(this);
            }
        }
    }

    /**
     * Runs all due work.
     *
     * @return the nanoseconds until more work is due
     */
    long runOnce() {
        try {
            for (Runnable event = inbox.poll(); event != null; event = inbox.poll()) {
                event.run();
            }
            long idleNanos = watcherRegistry.runOnce();
            progressRequests.removeIf(request -> request.tryComplete(
                    subscription -> watcherRegistry.deliveredRevision(((Handle) subscription).watcher)));
            hasWatchers = !watcherRegistry.isEmpty();
            if (!hasWatchers && allEnded != null) {
                allEnded.complete(true);
            }
            return idleNanos;
        } catch (RuntimeException defect) {
            // A watcher may have missed a change. Clients resume from their bookmarks, and stored keys are unaffected.
            watcherRegistry.endAll(WatchDispatcher.terminationFor(defect));
            return WatcherRegistry.CHECK_INTERVAL_NANOS;
        }
    }

    private final class Handle implements WatchSubscription {
        private final Watcher watcher;

        Handle(WatchRequest request, WatchSink watchSink) {
            watcher = new Watcher(request, watchSink, this, nanoClock.getAsLong());
        }

        /**
         * Wakes the watch thread only if work is waiting for this write. Otherwise the next wakeup handles the
         * completion.
         */
        @Override
        public void sent() {
            inbox.add(() -> watcherRegistry.onSent(watcher));
            if (watcher.wakeAfterWrite) {
                LockSupport.unpark(thread);
            }
        }

        @Override
        public void requestBookmark() {
            post(() -> watcherRegistry.requestBookmark(watcher));
        }

        @Override
        public void close() {
            post(() -> watcherRegistry.close(watcher));
        }
    }
}
