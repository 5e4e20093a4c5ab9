package io.raftkv.http.etcd;

import io.raftkv.http.MultiplexedRequest;
import java.util.Optional;
import org.eclipse.jetty.http2.ErrorCode;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.http2.api.Stream;
import org.eclipse.jetty.http2.frames.ResetFrame;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Callback;

/** An RPC on the etcd port. */
final class GrpcRequest extends MultiplexedRequest {
    private final HTTP2Connection connection;
    private final int streamId;
    private final Optional<String> certificateName;

    GrpcRequest(Request request, HTTP2Connection connection, Optional<String> certificateName) {
        super(request);
        this.connection = connection;
        this.streamId = Integer.parseInt(request.getId());
        this.certificateName = certificateName;
    }

    @Override
    protected void reset() {
        Stream stream = connection.getSession().getStream(streamId);
        if (stream != null) {
            // gRPC clients resume a watch after this code, but not after CANCEL.
            stream.reset(new ResetFrame(streamId, ErrorCode.INTERNAL_ERROR.code), Callback.NOOP);
        }
    }

    @Override
    protected Optional<String> certificateName() {
        return certificateName;
    }
}
