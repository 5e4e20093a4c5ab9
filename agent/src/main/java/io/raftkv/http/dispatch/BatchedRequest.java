package io.raftkv.http.dispatch;

import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;

/** Presents one request of a forwarded batch to the dispatcher, as if it had arrived on the batch's connection. */
final class BatchedRequest extends Request.Wrapper {
    private final ForwardedRequest request;

    BatchedRequest(Request batch, ForwardedRequest request) {
        super(batch);
        this.request = request;
    }

    String target() {
        return request.target();
    }

    @Override
    public String getMethod() {
        return request.method();
    }

    @Override
    public HttpFields getHeaders() {
        return request.headers();
    }

    @Override
    public long getLength() {
        return request.body().length;
    }

    @Override
    public Content.Chunk read() {
        return Content.Chunk.from(ByteBuffer.wrap(request.body()), true);
    }
}
