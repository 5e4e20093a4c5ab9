package io.raftkv.http;

import java.util.Optional;
import org.eclipse.jetty.server.Request;

/** A request on the etcd port. The dispatcher sees it as gRPC, even if its client uses the JSON gateway. */
public abstract class RpcRequest extends Request.Wrapper {
    /** The flow-control window: the bytes that Jetty buffers for a request whose body is not being read. */
    public static final int RECEIVE_WINDOW_BYTES = 64 << 10;

    /** Kubernetes relies on etcd's default limit. */
    public static final int FRAME_BYTES_MAX = 1536 << 10;

    protected RpcRequest(Request request) {
        super(request);
    }

    /** Returns the gRPC path. */
    protected abstract String path();

    /** Returns whether the request shares its HTTP/2 connection with other requests. */
    protected abstract boolean isMultiplexed();

    protected abstract boolean isJson();

    /**
     * Converts the body of a unary RPC to a gRPC frame.
     *
     * @throws io.raftkv.api.ApiException if the body is not valid
     */
    protected abstract byte[] toFrame(byte[] body);

    /** Resets this request's HTTP/2 stream, which fails any pending read or write. */
    protected abstract void reset();

    /** Returns the common name of the client's certificate, if the port identifies clients that way. */
    protected abstract Optional<String> certificateName();
}
