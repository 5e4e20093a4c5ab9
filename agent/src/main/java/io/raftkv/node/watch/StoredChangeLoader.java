package io.raftkv.node.watch;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * Runs a {@link StoredChangeScan} on the reader pool for watchers that are behind the watch buffer or need complete
 * values. Watchers with the same cursor share one scan. Confined to the {@link WatchHub} thread.
 */
final class StoredChangeLoader {
    private static final int MAX_CONCURRENT_READS = 2;

    private final WatchBackend node;
    private final Executor executor;
    private final BiConsumer<Watcher, Optional<PreparedResponse>> onLoaded;
    private final BiConsumer<Watcher, Throwable> onFailed;
    private final Map<WatchCursor, Set<Watcher>> waiting = new LinkedHashMap<>();
    private int activeReads;

    /** @param onLoaded receives no response if the watcher's position has been compacted */
    StoredChangeLoader(
            WatchBackend node,
            Executor executor,
            BiConsumer<Watcher, Optional<PreparedResponse>> onLoaded,
            BiConsumer<Watcher, Throwable> onFailed) {
        this.node = node;
        this.executor = executor;
        this.onLoaded = onLoaded;
        this.onFailed = onFailed;
    }

    void enqueue(Watcher watcher) {
        watcher.loadingChanges = true;
        waiting.computeIfAbsent(WatchCursor.of(watcher), first -> new LinkedHashSet<>())
                .add(watcher);
    }

    void release(Watcher watcher) {
        if (watcher.loadingChanges) {
            waiting.computeIfPresent(WatchCursor.of(watcher), (cursor, watchers) -> {
                watchers.remove(watcher);
                return watchers.isEmpty() ? null : watchers;
            });
        }
    }

    boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    /** Starts as many queued scans as the concurrency limit allows. */
    void read(long upTo, long nowNanos) {
        while (hasWaiters() && activeReads < MAX_CONCURRENT_READS) {
            WatchCursor cursor = waiting.keySet().iterator().next();
            Set<Watcher> watchers = waiting.remove(cursor);
            activeReads++;
            node.lookUp(view -> new StoredChangeScan(view, cursor.subject(), nowNanos).read(cursor.position(), upTo))
                    .whenComplete((response, failure) -> executor.execute(() -> finish(watchers, response, failure)));
        }
    }

    private void finish(Set<Watcher> watchers, Optional<PreparedResponse> response, Throwable failure) {
        activeReads--;
        for (Watcher watcher : watchers) {
            watcher.loadingChanges = false;
            if (failure != null) {
                onFailed.accept(watcher, failure);
            } else if (watcher.stage == WatcherStage.FOLLOWING) {
                onLoaded.accept(watcher, response);
            }
        }
    }
}
