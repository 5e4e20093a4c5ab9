package io.raftkv.node.watch;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * Loads the initial state of key ranges for watchers that start or reset. After a restart all watchers reconnect at
 * once, so identical subscriptions share one read and the rest are queued.
 */
final class InitialStateLoader {
    // The same limits as one page of a listing.
    private static final int MAX_KEYS = 10_000;
    private static final long MAX_BYTES = 8 << 20;

    private static final int MAX_CONCURRENT_READS = 2;

    private final WatchBackend node;
    private final Executor executor;
    private final UnsentBytesBudget budget;
    private final WatcherQueue queue;
    private final BiConsumer<Watcher, Throwable> onLoaded;
    private final Map<WatchSpec, Set<Watcher>> waiting = new LinkedHashMap<>();
    private int activeReads;

    /**
     * @param executor the executor of {@link WatchHub}
     * @param maxHeldBytes the limit for initial states that are waiting to be sent to clients
     * @param onLoaded notified when a watcher's initial state has loaded or failed
     */
    InitialStateLoader(
            WatchBackend node, Executor executor, long maxHeldBytes, BiConsumer<Watcher, Throwable> onLoaded) {
        this.node = node;
        this.executor = executor;
        this.budget = new UnsentBytesBudget(maxHeldBytes);
        this.queue = new WatcherQueue(budget);
        this.onLoaded = onLoaded;
    }

    void enqueue(Watcher watcher) {
        queue.add(watcher);
        waiting.computeIfAbsent(watcher.request.subject(), first -> new LinkedHashSet<>())
                .add(watcher);
    }

    /** Releases the initial state after the watcher has received it or no longer needs it. */
    void release(Watcher watcher) {
        queue.remove(watcher);
        waiting.computeIfPresent(watcher.request.subject(), (watchSpec, watchers) -> {
            watchers.remove(watcher);
            return watchers.isEmpty() ? null : watchers;
        });
        if (watcher.initialState != null && --watcher.initialState.readers == 0) {
            budget.release(watcher.initialState.client, watcher.initialState.bytes);
        }
        watcher.initialState = null;
    }

    /** Returns whether other watchers wait for the memory of this watcher's initial state. */
    boolean isBlockedBy(Watcher watcher) {
        return watcher.initialState != null && !queue.isEmpty() && !budget.admits(watcher.initialState.client);
    }

    void recordRejectionIfFull() {
        budget.recordRejectionIfFull(node.limitLog());
    }

    /** Starts as many queued reads as the concurrency and memory limits allow. */
    void read() {
        while (activeReads < MAX_CONCURRENT_READS && queue.hasNext()) {
            Watcher first = queue.next();
            WatchSpec watchSpec = first.request.subject();
            Set<Watcher> watchers = waiting.remove(watchSpec);
            watchers.forEach(queue::remove);
            activeReads++;
            node.readRange(first.client, watchSpec.range(), watchSpec.values(), MAX_KEYS, MAX_BYTES)
                    .thenApply(content -> encode(watchSpec, content))
                    .whenComplete((read, failure) -> executor.execute(() -> finish(watchers, read, failure)));
        }
    }

    private void finish(Set<Watcher> watchers, EncodedInitialState read, Throwable failure) {
        activeReads--;
        for (Watcher watcher : watchers) {
            if (watcher.stage != WatcherStage.LOADING) {
                continue;
            }
            if (failure == null) {
                watcher.position = read.revision;
                watcher.initialState = read;
                watcher.nextPart = 0;
                if (read.readers++ == 0) {
                    read.client = watcher.client;
                    budget.acquire(read.client, read.bytes);
                }
            }
            onLoaded.accept(watcher, failure);
        }
    }

    private static EncodedInitialState encode(WatchSpec watchSpec, RangeContents content) {
        EncodedInitialState encoded = new EncodedInitialState();
        encoded.revision = content.revision();
        List<KeyChangeEvent> keys = content.keys();
        int encodedKeys = 0;
        do {
            if (!content.whole() || encoded.bytes > MAX_BYTES) {
                throw new ApiException(
                        ErrorCode.TOO_LARGE,
                        "initial=true sends at most " + MAX_KEYS + " keys and " + (MAX_BYTES >> 20)
                                + " MiB: list the keys with GET /keys, and watch after the revision of its first page");
            }
            EventBatch eventBatch = new EventBatch(watchSpec);
            while (encodedKeys < keys.size() && eventBatch.add(keys.get(encodedKeys))) {
                encodedKeys++;
            }
            Optional<Long> bookmark = encodedKeys == keys.size() ? Optional.of(content.revision()) : Optional.empty();
            byte[] part = watchSpec.encode(new WatchResponse(encoded.parts.isEmpty(), eventBatch.changes(), bookmark));
            encoded.parts.add(part);
            encoded.bytes += part.length;
        } while (encodedKeys < keys.size());
        return encoded;
    }
}
