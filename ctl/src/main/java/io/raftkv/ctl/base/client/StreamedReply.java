package io.raftkv.ctl.base.client;

import java.io.InputStream;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.impl.io.ChunkedInputStream;

/**
 * An HTTP response with a streaming body.
 *
 * @param head the status and headers, with an empty body if the body is streamed
 * @param connection must be closed by the caller after reading
 */
record StreamedReply(HttpReply head, InputStream body, HttpConnection connection) {
    /** Returns a trailer. There is none before the end of the body, or if a proxy dropped it. */
    Optional<String> trailer(String name) {
        if (!(body instanceof ChunkedInputStream chunked)) {
            return Optional.empty();
        }
        return Stream.of(chunked.getFooters())
                .filter(trailer -> trailer.getName().equalsIgnoreCase(name))
                .map(Header::getValue)
                .findFirst();
    }
}
