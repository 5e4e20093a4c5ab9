package io.raftkv.http;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * The answer of one exchange on its way to the client. The client must read it within a time that depends on its size.
 * Large answers are counted together, so that clients that never read theirs cannot fill the memory.
 */
final class ResponseWriter {
    /** Smaller answers are not worth counting: a connection has one at a time. */
    private static final int LARGE_BYTES = 64 << 10;

    /** A client has this long, and more for large answers: 32 KiB a second is enough. */
    static final Duration WRITE_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration WRITE_TIMEOUT_PER_KIBIBYTE = Duration.ofMillis(1000 / 32);

    private final Response response;
    private final BodyBudget budget;
    private int bytes;
    private int reservedBytes;
    private volatile long writeDeadlineNanos;

    ResponseWriter(Response response, BodyBudget budget) {
        this.response = response;
        this.budget = budget;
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

    String header(HttpHeader header) {
        return response.getHeaders().get(header);
    }

    /** How much an answer of this size counts: its bytes if it is large, otherwise nothing. */
    static int weight(byte[] content) {
        return content.length < LARGE_BYTES ? 0 : content.length;
    }

    /**
     * @param reserved bytes taken from the budget; {@link #releaseBudget} returns them when the client has read the answer
     */
    void send(int status, byte[] content, int reserved, Callback callback) {
        response.setStatus(status);
        if (status != 204 && status != 304) {
            response.getHeaders().put(HttpHeader.CONTENT_LENGTH, content.length);
        }
        bytes = content.length;
        reservedBytes = reserved;
        writeDeadlineNanos = System.nanoTime()
                + WRITE_TIMEOUT.toNanos()
                + WRITE_TIMEOUT_PER_KIBIBYTE.toNanos() * (content.length >> 10);
        if (status == 304) {
            // Jetty adds a length to an answer that it gets in one piece, and caches would take that 0 for the value's.
            response.write(false, null, Callback.from(() -> response.write(true, null, callback), callback::failed));
        } else {
            response.write(true, ByteBuffer.wrap(content), callback);
        }
    }

    /** Starts an answer that its sender writes and supervises itself, so it is never overdue here. */
    Response stream() {
        response.setStatus(200);
        return response;
    }

    void recordStreamedBytes(long streamedBytes) {
        bytes = (int) Math.min(Integer.MAX_VALUE, streamedBytes);
    }

    /** The client has read it, or it failed. In both cases it is no longer in memory. */
    void releaseBudget() {
        budget.release(reservedBytes);
    }

    /** Sent, but not read in time. */
    boolean isOverdue() {
        return writeDeadlineNanos != 0 && System.nanoTime() - writeDeadlineNanos > 0;
    }
}
