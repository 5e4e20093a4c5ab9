package io.raftkv.ctl.base.client;

import java.io.InputStream;
import java.util.Map;

/**
 * An HTTP response with a streaming body.
 *
 * @param head the status and headers, with an empty body if the body is streamed
 * @param connection must be closed by the caller after reading
 */
record StreamedReply(HttpReply head, InputStream body, SocketTransport.HttpConnection connection) {
    /** Returns the trailers by lowercase name, or an empty map before the end of the body. */
    Map<String, String> trailers() {
        return body instanceof ChunkedResponseStream streamed ? streamed.trailers() : Map.of();
    }
}
