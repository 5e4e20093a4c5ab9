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
    private final long maxHeldBytes;
    private final BiConsumer<Watcher, Throwable> onLoaded;
    private final Map<WatchSpec, Set<Watcher>> waiting = new LinkedHashMap<>();
    private int activeReads;
    private long heldBytes;

    /**
     * @param executor the executor of {@link WatchHub}
     * @param maxHeldBytes no read starts while this many bytes are waiting to be sent to clients
     * @param onLoaded notified when a watcher's initial state has loaded or failed
     */
    InitialStateLoader(
            WatchBackend node, Executor executor, long maxHeldBytes, BiConsumer<Watcher, Throwable> onLoaded) {
        this.node = node;
        this.executor = executor;
        this.maxHeldBytes = maxHeldBytes;
        this.onLoaded = onLoaded;
    }

    void enqueue(Watcher watcher) {
        waiting.computeIfAbsent(watcher.request.subject(), first -> new LinkedHashSet<>())
                .add(watcher);
    }

    /** Releases the initial state after the watcher has received it or no longer needs it. */
    void release(Watcher watcher) {
        waiting.computeIfPresent(watcher.request.subject(), (watchSpec, watchers) -> {
            watchers.remove(watcher);
            return watchers.isEmpty() ? null : watchers;
        });
        if (watcher.initialState != null && --watcher.initialState.readers == 0) {
            heldBytes -= watcher.initialState.bytes;
        }
        watcher.initialState = null;
    }

    boolean isBlockedOnMemory() {
        return heldBytes >= maxHeldBytes && !waiting.isEmpty();
    }

    /** Starts as many queued reads as the concurrency and memory limits allow. */
    void read() {
        while (!waiting.isEmpty() && activeReads < MAX_CONCURRENT_READS && heldBytes < maxHeldBytes) {
            WatchSpec watchSpec = waiting.keySet().iterator().next();
            Set<Watcher> watchers = waiting.remove(watchSpec);
            activeReads++;
            node.readRange(watchSpec.range(), watchSpec.values(), MAX_KEYS, MAX_BYTES)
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
                heldBytes += watcher.initialState.readers++ == 0 ? watcher.initialState.bytes : 0;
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
