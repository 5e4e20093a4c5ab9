package io.raftkv.http;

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
        unread = ByteBuffer.allocate(unread.remaining() + content.remaining())
                .put(unread)
                .put(content)
                .flip();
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
