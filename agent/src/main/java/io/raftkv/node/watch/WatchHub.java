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
    private static final Duration FAREWELL = Duration.ofSeconds(3);

    private final WatchBuffer history;
    private final WatchBackend node;
    private final LongSupplier nanoClock;
    private final WatcherRegistry watchers;
    private final CommitIndexPoller prompt;
    /** Holds a few events for each watcher, so {@code watch.max_streams} bounds it. */
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

    private final Thread thread = DaemonThreads.of("raftkv-watch", this::run);
    private boolean started;
    private volatile boolean watched;
    private volatile boolean closed;
    /** Of the thread alone: completed when no watcher is left. */
    private CompletableFuture<Boolean> farewell;

    /** @param revision of the state now; the node is not asked anything before the first watcher comes */
    public WatchHub(WatchBackend node, long revision, WatchLimits limits) {
        this(node, revision, limits, System::nanoTime);
    }

    /** With a clock of its own, for who calls {@link #enter} and {@link #turn} in place of the thread. */
    WatchHub(WatchBackend node, long revision, WatchLimits limits, LongSupplier nanoClock) {
        this.history = new WatchBuffer(Math.max(WatchBuffer.BYTES_MIN, limits.historyBytes()), revision);
        this.node = node;
        this.nanoClock = nanoClock;
        this.watchers = new WatcherRegistry(history, node, this::tell, nanoClock, limits);
        this.prompt = new CommitIndexPoller(node, this::tell, nanoClock);
    }

    /** Entries were applied. Called by the apply thread, when reads show their effect already. */
    public void applied(AppliedChanges trail, StateHeader header) {
        history.append(trail, header.revision(), nanoClock.getAsLong());
        prompt.applied(header.applied().index());
        if (watched) {
            LockSupport.unpark(thread);
        }
    }

    /** A snapshot took the place of the state. Called by the apply thread. */
    public void replaced(StateHeader header) {
        history.startOver(header.revision());
        prompt.applied(header.applied().index());
        if (watched) {
            LockSupport.unpark(thread);
        }
    }

    /** The log ends at this index now. Called by the thread that appends. */
    public void appended(long index) {
        if (watched && !node.leads()) {
            prompt.appended(index);
            LockSupport.unpark(thread);
        }
    }

    /** A read that begins after this call shows every change up to this revision. */
    public long revision() {
        return history.newest();
    }

    /** How many revisions a watch can reach back. */
    public long historyRevisions() {
        return Math.max(0, history.newest() - history.oldest());
    }

    /** Begins a watch. The receiver hears of it in any case, perhaps before this returns. */
    public WatchSubscription open(WatchRequest request, WatchSink receiver) {
        start();
        return enter(request, receiver);
    }

    WatchSubscription enter(WatchRequest request, WatchSink receiver) {
        Handle handle = new Handle(request, receiver);
        tell(() -> {
            // Before the watcher looks at the history, or a change in between would wake nobody.
            watched = true;
            watchers.open(handle.watcher);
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
        if (!watched) {
            return;
        }
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        tell(() -> farewell = ended);
        if (!ended.completeOnTimeout(false, FAREWELL.toMillis(), TimeUnit.MILLISECONDS)
                .join()) {
            tell(watchers::disconnectAll);
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    private void tell(Runnable event) {
        inbox.add(event);
        LockSupport.unpark(thread);
    }

    private void run() {
        while (!closed) {
            long restNanos = turn();
            if (!inbox.isEmpty()) {
                continue;
            }
            if (watched) {
                LockSupport.parkNanos(this, restNanos);
            } else {
                LockSupport.park(this);
            }
        }
    }

    /** Does all that is due. @return for how many nanoseconds nothing more will be */
    long turn() {
        try {
            for (Runnable event = inbox.poll(); event != null; event = inbox.poll()) {
                event.run();
            }
            long restNanos = watchers.work();
            watched = !watchers.isEmpty();
            if (!watched && farewell != null) {
                farewell.complete(true);
            }
            return watched ? Math.min(restNanos, prompt.look()) : restNanos;
        } catch (RuntimeException defect) {
            // Somebody may have missed a change. Clients continue from their bookmarks; the keys are not concerned.
            watchers.endAll(WatchDispatcher.endingOf(defect));
            return WatcherRegistry.LOOK_NANOS;
        }
    }

    private final class Handle implements WatchSubscription {
        private final Watcher watcher;

        Handle(WatchRequest request, WatchSink receiver) {
            watcher = new Watcher(request, receiver, this, nanoClock.getAsLong());
        }

        /** Most writes have nothing behind them; the thread learns of those when it wakes up anyway. */
        @Override
        public void sent() {
            inbox.add(() -> watchers.sent(watcher));
            if (watcher.awaited) {
                LockSupport.unpark(thread);
            }
        }

        @Override
        public void hurry() {
            tell(() -> watchers.hurry(watcher));
        }

        @Override
        public void close() {
            tell(() -> watchers.close(watcher));
        }
    }
}
