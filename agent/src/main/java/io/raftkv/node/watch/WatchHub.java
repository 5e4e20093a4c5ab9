package io.raftkv.node.watch;

import io.raftkv.command.StateHeader;
import io.raftkv.statemachine.AppliedChanges;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * The watches of one node, and their one thread. It is started for the first watcher, and nothing wakes it while there is
 * none. Safe for any thread.
 */
public final class WatchHub implements AutoCloseable {
    /** Longer than the watchers of a drained node take to end. */
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(3);

    private final WatchBuffer buffer;
    private final WatchBackend node;
    private final LongSupplier nanoClock;
    private final WatcherRegistry watcherRegistry;
    private final CommitIndexPoller commitPoller;
    /** Holds a few events for each watcher, so {@code watch.max_streams} bounds it. */
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

    private final Thread thread = DaemonThreads.create("raftkv-watch", this::run);
    private boolean started;
    private volatile boolean hasWatchers;
    private volatile boolean closed;
    /** Of the thread alone: completed when no watcher is left. */
    private CompletableFuture<Boolean> allEnded;

    /** @param revision of the state now; the node is not asked anything before the first watcher comes */
    public WatchHub(WatchBackend node, long revision, WatchLimits limits) {
        this(node, revision, limits, System::nanoTime);
    }

    /** With a clock of its own, for who calls {@link #register} and {@link #runOnce} in place of the thread. */
    WatchHub(WatchBackend node, long revision, WatchLimits limits, LongSupplier nanoClock) {
        this.buffer = new WatchBuffer(Math.max(WatchBuffer.MIN_BYTES, limits.historyBytes()), revision);
        this.node = node;
        this.nanoClock = nanoClock;
        this.watcherRegistry = new WatcherRegistry(buffer, node, this::post, nanoClock, limits);
        this.commitPoller = new CommitIndexPoller(node, this::post, nanoClock);
    }

    /** Entries were applied. Called by the apply thread, when reads show their effect already. */
    public void onApplied(AppliedChanges trail, StateHeader header) {
        buffer.append(trail, header.revision(), nanoClock.getAsLong());
        commitPoller.applied(header.applied().index());
        if (hasWatchers) {
            LockSupport.unpark(thread);
        }
    }

    /** A snapshot took the place of the state. Called by the apply thread. */
    public void onStateReplaced(StateHeader header) {
        buffer.reset(header.revision());
        commitPoller.applied(header.applied().index());
        if (hasWatchers) {
            LockSupport.unpark(thread);
        }
    }

    /** The log ends at this index now. Called by the thread that appends. */
    public void onAppended(long index) {
        if (hasWatchers && !node.isLeader()) {
            commitPoller.appended(index);
            LockSupport.unpark(thread);
        }
    }

    /** A read that begins after this call shows every change up to this revision. */
    public long revision() {
        return buffer.newest();
    }

    /** How many revisions a watch can reach back. */
    public long bufferedRevisions() {
        return Math.max(0, buffer.newest() - buffer.oldest());
    }

    /** Begins a watch. The receiver hears of it in any case, perhaps before this returns. */
    public WatchSubscription open(WatchRequest request, WatchSink watchSink) {
        start();
        return register(request, watchSink);
    }

    WatchSubscription register(WatchRequest request, WatchSink watchSink) {
        Handle handle = new Handle(request, watchSink);
        post(() -> {
            // Before the watcher looks at the history, or a change in between would wake nobody.
            hasWatchers = true;
            watcherRegistry.open(handle.watcher);
        });
        return handle;
    }

    private synchronized void start() {
        if (!started) {
            started = true;
            thread.start();
        }
    }

    /** Waits until the watchers of a node that serves no more were told so, and disconnects those who do not listen. */
    public void awaitEnded() {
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

    /** Does all that is due. @return for how many nanoseconds nothing more will be */
    long runOnce() {
        try {
            for (Runnable event = inbox.poll(); event != null; event = inbox.poll()) {
                event.run();
            }
            long idleNanos = watcherRegistry.runOnce();
            hasWatchers = !watcherRegistry.isEmpty();
            if (!hasWatchers && allEnded != null) {
                allEnded.complete(true);
            }
            return hasWatchers ? Math.min(idleNanos, commitPoller.poll()) : idleNanos;
        } catch (RuntimeException defect) {
            // Somebody may have missed a change. Clients continue from their bookmarks; the keys are not concerned.
            watcherRegistry.endAll(WatchDispatcher.terminationFor(defect));
            return WatcherRegistry.CHECK_INTERVAL_NANOS;
        }
    }

    private final class Handle implements WatchSubscription {
        private final Watcher watcher;

        Handle(WatchRequest request, WatchSink watchSink) {
            watcher = new Watcher(request, watchSink, this, nanoClock.getAsLong());
        }

        /** Most writes have nothing behind them; the thread learns of those when it wakes up anyway. */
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
