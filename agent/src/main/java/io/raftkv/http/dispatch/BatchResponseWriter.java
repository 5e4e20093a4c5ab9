package io.raftkv.http.dispatch;

import io.raftkv.http.Exchange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;

/**
 * Streams the responses of a forwarded batch in the order of their completion, so that a slow request delays no other
 * request. Responses that complete together share one write.
 */
final class BatchResponseWriter {
    private final Exchange batch;
    private final Response stream;

    // These fields are guarded by this.
    private List<Part> ready = new ArrayList<>();
    private int unwritten;
    private long writtenBytes;
    private boolean flushing;
    private Throwable failure;

    private record Part(ForwardedResponse response, Callback onWritten) {}

    /** @param stream the batch's response, which this writer completes */
    BatchResponseWriter(Exchange batch, Response stream, int requests) {
        this.batch = batch;
        this.stream = stream;
        this.unwritten = requests;
    }

    /** Returns the response for the request at this position. Its body must be written in one piece. */
    Response responseAt(int position) {
        return new BufferedResponse(batch.request(), stream) {
            @Override
            void onComplete(byte[] body, Callback callback) {
                HttpFields relayed = PendingForward.relayedHeaders(getHeaders());
                add(new Part(new ForwardedResponse(position, getStatus(), relayed, body), callback));
            }
        };
    }

    private synchronized void add(Part part) {
        ready.add(part);
        scheduleFlush();
    }

    private void scheduleFlush() {
        if (!flushing && !ready.isEmpty()) {
            flushing = true;
            batch.connection().execute(this::flush);
        }
    }

    private synchronized void flush() {
        List<Part> parts = ready;
        ready = new ArrayList<>();
        unwritten -= parts.size();
        if (failure != null) {
            onFlushed(parts, failure);
            return;
        }
        ByteBuffer content = ForwardBatchCodec.encodeResponses(
                parts.stream().map(Part::response).toList());
        writtenBytes += content.remaining();
        stream.write(
                unwritten == 0,
                content,
                Callback.from(
                        InvocationType.NON_BLOCKING, () -> onFlushed(parts, null), cause -> onFlushed(parts, cause)));
    }

    /**
     * Completes the batch only after its last request, even after a failure, because the requests use its connection.
     */
    private synchronized void onFlushed(List<Part> parts, Throwable cause) {
        failure = cause;
        flushing = false;
        parts.forEach(part -> complete(part.onWritten()));
        if (unwritten > 0) {
            scheduleFlush();
        } else {
            batch.response().recordStreamedBytes(writtenBytes);
            complete(batch.response());
        }
    }

    private void complete(Callback callback) {
        if (failure == null) {
            callback.succeeded();
        } else {
            callback.failed(failure);
        }
    }
}
