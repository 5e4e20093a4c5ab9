package io.raftkv.http.etcd;

import io.raftkv.http.RpcRequest;
import java.util.Optional;
import org.eclipse.jetty.http2.ErrorCode;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.http2.api.Stream;
import org.eclipse.jetty.http2.frames.ResetFrame;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Callback;

/** A request on the etcd port: an RPC in gRPC or JSON, or a scrape of the metrics. */
final class EtcdPortRequest extends RpcRequest {
    private final String path;
    private final Optional<GatewayRoute> gateway;
    private final Optional<String> certificateName;

    /** {@code null} for HTTP/1.1. */
    private final HTTP2Connection connection;

    private final int streamId;

    EtcdPortRequest(Request request, String path, Optional<GatewayRoute> gateway, Optional<String> certificateName) {
        super(request);
        this.path = path;
        this.gateway = gateway;
        this.certificateName = certificateName;
        this.connection =
                request.getConnectionMetaData().getConnection() instanceof HTTP2Connection http2 ? http2 : null;
        this.streamId = connection == null ? 0 : Integer.parseInt(request.getId());
    }

    FrameSplitter splitter(int messageBytesMax) {
        return gateway.<FrameSplitter>map(route -> new JsonFrameSplitter(route, messageBytesMax))
                .orElseGet(() -> new GrpcFrameSplitter(messageBytesMax));
    }

    @Override
    protected String path() {
        return path;
    }

    @Override
    protected boolean isMultiplexed() {
        return connection != null;
    }

    @Override
    protected boolean isJson() {
        return gateway.isPresent();
    }

    @Override
    protected byte[] toFrame(byte[] body) {
        return gateway.isEmpty() ? body : gateway.get().toFrame(body);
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
