package io.raftkv.http.dispatch;

import io.raftkv.util.Check;
import java.nio.ByteBuffer;
import java.util.List;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.util.BufferUtil;

/** Relays each response of a forwarded batch as soon as it has arrived. Jetty calls the methods sequentially. */
final class BatchResponseReader implements Response.Listener {
    private static final int ERROR_BYTES_MAX = 64 << 10;

    private final List<PendingForward> batch;
    private final Runnable onRejected;
    private ByteBuffer unread = ByteBuffer.allocate(0);

    /** @param onRejected called if the leader has rejected the batch as a whole, without serving any of its requests */
    BatchResponseReader(List<PendingForward> batch, Runnable onRejected) {
        this.batch = batch;
        this.onRejected = onRejected;
    }

    @Override
    public void onContent(Response response, Content.Chunk chunk, Runnable demander) {
        append(chunk.getByteBuffer());
        try {
            if (response.getStatus() == HttpStatus.OK_200) {
                relayCompleteParts();
                awaitNextPart(response, demander);
            } else {
                Check.argument(unread.remaining() <= ERROR_BYTES_MAX, "the error response is too large");
                demander.run();
            }
        } catch (IllegalArgumentException malformed) {
            response.abort(malformed);
        }
    }

    private void relayCompleteParts() {
        for (ForwardedResponse part : ForwardBatchCodec.decodeResponses(unread)) {
            forwardAt(part.position()).relay(part.status(), part.headers(), part.body());
        }
        if (unread.position() > 0) {
            resize(unread.remaining());
        }
    }

    /** Reads on once the request whose response has begun has the memory for all of it. */
    private void awaitNextPart(Response response, Runnable demander) {
        ForwardBatchCodec.peekResponse(unread)
                .filter(next -> next.bytes() > unread.capacity())
                .ifPresentOrElse(
                        next -> forwardAt(next.position()).whenBufferable(response, next.bytes(), () -> {
                            resize(next.bytes());
                            demander.run();
                        }),
                        demander);
    }

    private PendingForward forwardAt(int position) {
        Check.argument(position < batch.size(), "a response has no request");
        return batch.get(position);
    }

    private void resize(int capacity) {
        unread = ByteBuffer.allocate(capacity).put(unread).flip();
    }

    private void append(ByteBuffer content) {
        if (BufferUtil.space(unread) < content.remaining()) {
            resize(unread.remaining() + content.remaining());
        }
        int start = unread.position();
        int end = unread.limit();
        unread.limit(end + content.remaining()).position(end).put(content).position(start);
    }

    @Override
    public void onComplete(Result result) {
        Response response = result.getResponse();
        if (HttpStatus.isClientError(response.getStatus())) {
            onRejected.run();
        } else if (result.isSucceeded() && HttpStatus.isServerError(response.getStatus())) {
            // The node is starting or overloaded, or a proxy has responded. Each request would have fared the same.
            byte[] error = BufferUtil.toArray(unread);
            batch.forEach(forward -> forward.relay(response.getStatus(), response.getHeaders(), error));
        } else {
            batch.forEach(forward -> forward.failUnlessRelayed(result));
        }
    }
}
