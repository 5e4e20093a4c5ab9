package io.raftkv.http;

import java.util.Optional;
import org.eclipse.jetty.server.Request;

/** A request that shares its HTTP/2 connection with other requests. */
public abstract class MultiplexedRequest extends Request.Wrapper {
    /** The flow-control window: the bytes that Jetty buffers for a request whose body is not being read. */
    public static final int RECEIVE_WINDOW_BYTES = 64 << 10;

    protected MultiplexedRequest(Request request) {
        super(request);
    }

    /** Resets this request's stream, which fails any pending read or write. */
    protected abstract void reset();

    /** Returns the common name of the client's certificate, if the port identifies clients that way. */
    protected abstract Optional<String> certificateName();
}
