package io.raftkv.http;

/** Handles a route's requests. It is called again for the same exchange only if the previous call proposed nothing. */
@FunctionalInterface
public interface RouteHandler {
    /**
     * Starts serving the exchange without blocking. The response is sent immediately or when a future completes. A
     * thrown exception becomes the error response.
     */
    void serve(Exchange exchange);
}
