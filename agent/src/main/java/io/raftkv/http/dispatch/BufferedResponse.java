package io.raftkv.http.dispatch;

import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/** Receives the response to a request that has no HTTP response of its own. The body must be written in one piece. */
abstract class BufferedResponse extends Response.Wrapper {
    private final HttpFields.Mutable headers = HttpFields.build();
    private int status;

    BufferedResponse(Request carrier, Response stream) {
        super(carrier, stream);
    }

    abstract void onComplete(byte[] body, Callback callback);

    @Override
    public int getStatus() {
        return status;
    }

    @Override
    public void setStatus(int code) {
        status = code;
    }

    @Override
    public HttpFields.Mutable getHeaders() {
        return headers;
    }

    @Override
    public void setTrailersSupplier(Supplier<HttpFields> trailers) {}

    @Override
    public Supplier<HttpFields> getTrailersSupplier() {
        return null;
    }

    @Override
    public void write(boolean last, ByteBuffer content, Callback callback) {
        onComplete(BufferUtil.toArray(content), callback);
    }
}
