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
 * Reads the content of ranges for watchers that begin anew. After a restart they all come at once: those with the same
 * subject share one reading, and the others take turns.
 */
final class InitialStateLoader {
    // One page of a listing.
    private static final int KEYS_MAX = 10_000;
    private static final long BYTES_MAX = 8 << 20;

    private static final int READINGS_MAX = 2;

    private final WatchBackend node;
    private final Executor thread;
    private final long heldBytesMax;
    private final BiConsumer<Watcher, Throwable> done;
    private final Map<WatchSpec, Set<Watcher>> waiting = new LinkedHashMap<>();
    private int readings;
    private long heldBytes;

    /**
     * @param thread that of {@link WatchHub}
     * @param heldBytesMax no reading begins while contents of this size wait for their clients
     * @param done hears that a watcher has its content now, or else the failure
     */
    InitialStateLoader(WatchBackend node, Executor thread, long heldBytesMax, BiConsumer<Watcher, Throwable> done) {
        this.node = node;
        this.thread = thread;
        this.heldBytesMax = heldBytesMax;
        this.done = done;
    }

    void ask(Watcher watcher) {
        waiting.computeIfAbsent(watcher.request.subject(), first -> new LinkedHashSet<>())
                .add(watcher);
    }

    /** The watcher has all of its content, or wants it no more. */
    void release(Watcher watcher) {
        waiting.computeIfPresent(watcher.request.subject(), (subject, watchers) -> {
            watchers.remove(watcher);
            return watchers.isEmpty() ? null : watchers;
        });
        if (watcher.content != null && --watcher.content.readers == 0) {
            heldBytes -= watcher.content.bytes;
        }
        watcher.content = null;
    }

    boolean isShortOfMemory() {
        return heldBytes >= heldBytesMax && !waiting.isEmpty();
    }

    /** Begins the readings for which there is room. */
    void read() {
        while (!waiting.isEmpty() && readings < READINGS_MAX && heldBytes < heldBytesMax) {
            WatchSpec subject = waiting.keySet().iterator().next();
            Set<Watcher> watchers = waiting.remove(subject);
            readings++;
            node.content(subject.range(), subject.values(), KEYS_MAX, BYTES_MAX)
                    .thenApply(content -> encode(subject, content))
                    .whenComplete((read, failure) -> thread.execute(() -> finish(watchers, read, failure)));
        }
    }

    private void finish(Set<Watcher> watchers, EncodedInitialState read, Throwable failure) {
        readings--;
        for (Watcher watcher : watchers) {
            if (watcher.stage != WatcherStage.LOADING) {
                continue;
            }
            if (failure == null) {
                watcher.position = read.revision;
                watcher.content = read;
                watcher.nextPart = 0;
                heldBytes += watcher.content.readers++ == 0 ? watcher.content.bytes : 0;
            }
            done.accept(watcher, failure);
        }
    }

    private static EncodedInitialState encode(WatchSpec subject, RangeContents content) {
        EncodedInitialState encoded = new EncodedInitialState();
        encoded.revision = content.revision();
        List<KeyChangeEvent> keys = content.keys();
        int taken = 0;
        do {
            if (!content.whole() || encoded.bytes > BYTES_MAX) {
                throw new ApiException(
                        ErrorCode.TOO_LARGE,
                        "initial=true sends at most " + KEYS_MAX + " keys and " + (BYTES_MAX >> 20)
                                + " MiB: list the keys with GET /keys, and watch after the revision of its first page");
            }
            EventBatch portion = new EventBatch(subject);
            while (taken < keys.size() && portion.add(keys.get(taken))) {
                taken++;
            }
            Optional<Long> bookmark = taken == keys.size() ? Optional.of(content.revision()) : Optional.empty();
            byte[] part = subject.encode(new WatchResponse(encoded.parts.isEmpty(), portion.changes(), bookmark));
            encoded.parts.add(part);
            encoded.bytes += part.length;
        } while (taken < keys.size());
        return encoded;
    }
}
