package io.raftkv.http;

import java.util.Optional;
import org.eclipse.jetty.server.Request;

/** A request that shares its HTTP/2 connection with other requests. */
public abstract class MultiplexedRequest extends Request.Wrapper {
    protected MultiplexedRequest(Request request) {
        super(request);
    }

    /** Resets this request's stream, which fails any pending read or write. */
    protected abstract void reset();

    /** Returns the common name of the client's certificate, if the port identifies clients that way. */
    protected abstract Optional<String> certificateName();
}
