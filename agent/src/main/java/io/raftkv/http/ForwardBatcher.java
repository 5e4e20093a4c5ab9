package io.raftkv.http;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpField;

/**
 * Groups concurrent writes that are forwarded to the leader. A batch contains the writes that were read by the time a
 * selector thread has served all of its ready sockets, so a write never waits for a timer or for another write.
 */
final class ForwardBatcher {
    /** Larger requests gain little from batching. */
    private static final int REQUEST_BYTES_MAX = 8 << 10;

    private static final int BATCH_BYTES_MAX = 128 << 10;

    private final Consumer<List<PendingForward>> sender;

    /** Guarded by this, and bounded by the limit on in-flight requests. */
    private List<PendingForward> queued = new ArrayList<>();

    /** @param sender receives one or more requests for the same URL */
    ForwardBatcher(Consumer<List<PendingForward>> sender) {
        this.sender = sender;
    }

    /** Returns whether a request may join a batch. A parked request may not, because it has no timeout of its own. */
    static boolean accepts(PendingForward forward) {
        return forward.exchange().route().isBatchable()
                && !forward.exchange().isParked()
                && forward.request().headers().size() <= ForwardBatchCodec.HEADERS_MAX
                && sizeBytes(forward) <= REQUEST_BYTES_MAX;
    }

    void add(PendingForward forward) {
        boolean first;
        synchronized (this) {
            first = queued.isEmpty();
            queued.add(forward);
        }
        if (first) {
            forward.exchange().connection().execute(this::flush);
        }
    }

    private void flush() {
        List<PendingForward> batch = new ArrayList<>();
        int bytes = 0;
        for (PendingForward forward : takeQueued()) {
            boolean full = batch.size() == ForwardBatchCodec.REQUESTS_MAX || bytes >= BATCH_BYTES_MAX;
            if (full || (!batch.isEmpty() && !batch.get(0).url().equals(forward.url()))) {
                sender.accept(batch);
                batch = new ArrayList<>();
                bytes = 0;
            }
            batch.add(forward);
            bytes += sizeBytes(forward);
        }
        sender.accept(batch);
    }

    private synchronized List<PendingForward> takeQueued() {
        List<PendingForward> taken = queued;
        queued = new ArrayList<>();
        return taken;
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
