package io.raftkv.http;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Writes the response of one exchange. The client must read it within a timeout that depends on its size. Large
 * responses share a memory budget, so that clients that never read cannot exhaust memory.
 */
final class ResponseWriter {

    /** Smaller responses are not charged to the budget, because a connection has only one at a time. */
    private static final int LARGE_BYTES = 64 << 10;

    /** The base time for a client to read a response. Large responses get extra time, at 32 KiB per second. */
    static final Duration WRITE_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration WRITE_TIMEOUT_PER_KIBIBYTE = Duration.ofMillis(1000 / 32);

    private final Response response;

    private int bytes;

    private volatile long writeDeadlineNanos;

    ResponseWriter(Response response) {
        this.response = response;
    }

    int status() {
        return response.getStatus();
    }

    int bytes() {
        return bytes;
    }

    void header(HttpField field) {
        response.getHeaders().put(field);
    }

    void trailers(HttpFields fields) {
        response.setTrailersSupplier(() -> fields);
    }

    String header(HttpHeader header) {
        return response.getHeaders().get(header);
    }

    /** Returns the bytes to charge to the budget: the content's length if it is large, otherwise 0. */
    static int weight(byte[] content) {
        return content.length < LARGE_BYTES ? 0 : content.length;
    }

    void send(int status, byte[] content, Callback callback) {
        response.setStatus(status);
        if (status != 204 && status != 304) {
            response.getHeaders().put(HttpHeader.CONTENT_LENGTH, content.length);
        }
        bytes = content.length;

        writeDeadlineNanos = System.nanoTime()
                + WRITE_TIMEOUT.toNanos()
                + WRITE_TIMEOUT_PER_KIBIBYTE.toNanos() * (content.length >> 10);
        if (status == 304) {
            // Jetty adds Content-Length to a response written in one piece, and caches would mistake that 0 for the
            // value's length.
            response.write(false, null, Callback.from(() -> response.write(true, null, callback), callback::failed));
        } else {
            write(response, true, content, callback);
        }
    }

    /** Jetty queues HTTP/2 trailers together with a response's only write, and they overtake all but its first frame. */
    static void write(Response response, boolean last, byte[] content, Callback callback) {
        if (last && response.getTrailersSupplier() != null) {
            response.write(
                    false,
                    ByteBuffer.wrap(content),
                    Callback.from(
                            callback.getInvocationType(),
                            () -> response.write(true, null, callback),
                            callback::failed));
        } else {
            response.write(last, ByteBuffer.wrap(content), callback);
        }
    }

    /** Starts a streaming response, which the caller writes. It has no deadline until {@link #expireAfter}. */
    Response stream() {
        response.setStatus(200);
        return response;
    }

    void expireAfter(Duration limit) {
        writeDeadlineNanos = System.nanoTime() + limit.toNanos();
    }

    void recordStreamedBytes(long streamedBytes) {
        bytes = (int) Math.min(Integer.MAX_VALUE, streamedBytes);
    }

    /** Returns whether the client has failed to read the response in time. */
    boolean isOverdue() {
        return writeDeadlineNanos != 0 && System.nanoTime() - writeDeadlineNanos > 0;
    }
}
