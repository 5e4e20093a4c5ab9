package io.raftkv.http.dispatch;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpField;

/**
 * Groups concurrent writes that are forwarded to one leader. A batch contains the writes that were read by the time a
 * selector thread has served all of its ready sockets, so a write never waits for a batch to fill.
 */
final class ForwardBatcher {
    /** Larger requests gain little from batching. */
    private static final int REQUEST_BYTES_MAX = 8 << 10;

    private static final int BATCH_BYTES_MAX = 128 << 10;

    private static final Duration SUSPENSION = Duration.ofMinutes(1);

    private final Consumer<List<PendingForward>> sender;
    private volatile long resumesNanos = System.nanoTime();

    // These fields are guarded by this. The limit on this node's in-flight requests bounds the queue.
    private final Queue<PendingForward> queued = new ArrayDeque<>();

    private boolean flushScheduled;

    /** @param sender receives one or more requests */
    ForwardBatcher(Consumer<List<PendingForward>> sender) {
        this.sender = sender;
    }

    /**
     * Returns whether a request may join a batch. A parked request has no timeout of its own, and a large response would
     * delay the responses behind it while it waits for memory.
     */
    boolean accepts(PendingForward forward) {
        return System.nanoTime() - resumesNanos >= 0
                && forward.exchange().route().isBatchable()
                && !forward.exchange().isParked()
                && !forward.exchange().memory().isLarge()
                && forward.request().headers().size() <= ForwardBatchCodec.HEADERS_MAX
                && sizeBytes(forward) <= REQUEST_BYTES_MAX;
    }

    /** Stops accepting requests for a minute. Called when the leader rejects a batch. */
    void suspend() {
        resumesNanos = System.nanoTime() + SUSPENSION.toNanos();
    }

    void add(PendingForward forward) {
        synchronized (this) {
            queued.add(forward);
            if (flushScheduled) {
                return;
            }
            flushScheduled = true;
        }
        forward.socket().execute(this::flush);
    }

    private void flush() {
        takeBatches().forEach(sender);
    }

    private synchronized List<List<PendingForward>> takeBatches() {
        flushScheduled = false;
        return Stream.generate(this::takeBatch)
                .takeWhile(batch -> !batch.isEmpty())
                .toList();
    }

    private List<PendingForward> takeBatch() {

        List<PendingForward> batch = new ArrayList<>();
        int bytes = 0;
        while (!queued.isEmpty() && batch.size() < ForwardBatchCodec.REQUESTS_MAX && bytes < BATCH_BYTES_MAX) {
            PendingForward forward = queued.remove();
            if (!forward.exchange().hasResponded()) {
                batch.add(forward);
                bytes += sizeBytes(forward);
            }
        }

        return batch;
    }

    private static int sizeBytes(PendingForward forward) {
        ForwardedRequest request = forward.request();
        int bytes = request.target().length() + request.body().length;
        for (HttpField header : request.headers()) {
            bytes += header.getValue().length();
        }
        return bytes;
    }
}
