package io.raftkv.http.codec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;

/**
 * Frames the HTTP/1.1 chunks of a stream that pauses between messages. Jetty sends the CRLF that ends a chunk only with the next
 * chunk. Clients such as Python's urllib3 wait for it, and would always be one message behind.
 */
public final class ChunkFraming {
    /** Jetty does not interpret a field that has no {@link HttpHeader}. */
    private static final HttpField CHUNKED = new HttpField(null, "Transfer-Encoding", "chunked");

    private static final byte[] CHUNK_END = "\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] STREAM_END = "\r\n0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    private ChunkFraming() {}

    public static boolean appliesTo(Request request) {
        return request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1;
    }

    /** Sets the headers. Jetty leaves a body unframed only if the connection ends with it. */
    public static void begin(Response response) {
        response.getHeaders().put(HttpFields.CONNECTION_CLOSE).put(CHUNKED);
    }

    public static byte[] head(long length) {
        return (Long.toHexString(length) + "\r\n").getBytes(StandardCharsets.US_ASCII);
    }

    public static byte[] tail(boolean last) {
        return last ? STREAM_END : CHUNK_END;
    }

    /** Returns a whole chunk. An empty chunk ends the stream. */
    public static byte[] frame(byte[] content, boolean last) {
        byte[] head = head(content.length);
        byte[] tail = tail(last && content.length > 0);
        return ByteBuffer.allocate(head.length + content.length + tail.length)
                .put(head)
                .put(content)
                .put(tail)
                .array();
    }
}
