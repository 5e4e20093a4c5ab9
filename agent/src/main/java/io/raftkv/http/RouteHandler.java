package io.raftkv.http;

/**
 * The code behind a route. Called a second time for the same exchange only if nothing was proposed the first time.
 */
@FunctionalInterface
public interface RouteHandler {
    /**
     * Starts to serve the exchange and returns without waiting. The exchange is answered now, or when a future
     * completes. If this throws an exception, that becomes the answer.
     */
    void serve(Exchange exchange);
}
