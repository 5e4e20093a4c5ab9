package io.raftkv.http.dispatch;

import io.raftkv.util.Check;
import java.nio.ByteBuffer;
import java.util.List;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.client.Result;
import org.eclipse.jetty.http.HttpStatus;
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
    public void onContent(Response response, ByteBuffer content) {
        append(content);
        try {
            if (response.getStatus() != HttpStatus.OK_200) {
                Check.argument(unread.remaining() <= ERROR_BYTES_MAX, "the error response is too large");
                return;
            }
            for (ForwardedResponse part : ForwardBatchCodec.decodeResponses(unread)) {
                Check.argument(part.position() < batch.size(), "a response has no request");
                batch.get(part.position()).relay(part.status(), part.headers(), part.body());
            }
        } catch (IllegalArgumentException malformed) {
            response.abort(malformed);
        }
    }

    /** Grows the buffer geometrically, because one response may arrive in hundreds of parts. */
    private void append(ByteBuffer content) {
        if (BufferUtil.space(unread) < content.remaining()) {
            unread = ByteBuffer.allocate(2 * unread.remaining() + content.remaining())
                    .put(unread)
                    .flip();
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
