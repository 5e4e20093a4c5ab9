package io.raftkv.http.endpoint;

import io.raftkv.api.ErrorCode;
import io.raftkv.http.Exchange;
import io.raftkv.metrics.StreamEndReason;
import io.raftkv.metrics.WatchMetrics;
import io.raftkv.node.watch.WatchDelivery;
import io.raftkv.node.watch.WatchSink;
import io.raftkv.node.watch.WatchSubscription;
import io.raftkv.node.watch.WatchTermination;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;

/**
 * One answer of {@code GET /watch} that stays open. It begins with the first delivery, so whatever ends the watch before
 * that is an ordinary error with its status. Writes begin on the thread of the socket.
 */
final class WatchStream implements WatchSink {
    private static final HttpField LINES = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/x-ndjson");
    /** Or nginx would collect the lines until its buffer is full. */
    private static final HttpField NOT_BUFFERED = new PreEncodedHttpField("X-Accel-Buffering", "no");
    /** When a stream ends, its client is to go elsewhere, and must not keep this node from stopping. */
    private static final HttpField LAST_ANSWER = new PreEncodedHttpField(HttpHeader.CONNECTION, "close");
    /**
     * This class frames the chunks itself. Jetty sends the CRLF that ends a chunk only with the next chunk, and clients such as
     * Python's urllib3 wait for it. Jetty does not interpret a field that has no {@link HttpHeader}.
     */
    private static final HttpField CHUNKED = new HttpField(null, "Transfer-Encoding", "chunked");

    private static final byte[] CHUNK_END = "\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] STREAM_END = "\r\n0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    /** Watchers share the bytes of a delivery, so only small ones are copied to save system calls. */
    private static final int COPIED_BYTES_MAX = 2048;

    private final Exchange exchange;
    private final WatchWriteScheduler turns;
    private final WatchMetrics metrics;
    private final AtomicBoolean over = new AtomicBoolean();
    /** {@code null} until the stream has begun. */
    private volatile Response response;

    private final AtomicLong sentBytes = new AtomicLong();

    WatchStream(Exchange exchange, WatchWriteScheduler turns, WatchMetrics metrics) {
        this.exchange = exchange;
        this.turns = turns;
        this.metrics = metrics;
    }

    @Override
    public boolean isAllowed() {
        return exchange.isStillAllowed();
    }

    @Override
    public void send(WatchDelivery delivery, WatchSubscription subscription) {
        turns.execute(exchange, () -> {
            if (over.get() || (response == null && !begin())) {
                subscription.close();
                return;
            }
            write(false, delivery.bytes(), subscription, () -> {
                metrics.sent(delivery.changes(), delivery.dueNanos());
                subscription.sent();
            });
        });
    }

    /** @return false if the request is answered otherwise */
    private boolean begin() {
        exchange.responseHeader(NOT_BUFFERED);
        if (exchange.method().equals("HEAD")) {
            exchange.answer(200, LINES, Exchange.EMPTY);
            return false;
        }
        Response begun = exchange.stream(LINES);
        if (begun == null) {
            return false;
        }
        begun.getHeaders().put(LAST_ANSWER);
        if (isChunked()) {
            begun.getHeaders().put(CHUNKED);
        }
        metrics.streamBegan();
        response = begun;
        return true;
    }

    @Override
    public void end(WatchTermination ending, WatchSubscription subscription) {
        turns.execute(exchange, () -> {
            if (response == null || over.get()) {
                exchange.error(ending.code(), ending.message(), ending.oldest());
                subscription.close();
                return;
            }
            write(true, WatchJsonFormat.lastLines(ending), subscription, () -> {
                if (finish(reason(ending.code()))) {
                    exchange.succeeded();
                }
                subscription.close();
            });
        });
    }

    @Override
    public void disconnect() {
        turns.execute(exchange, () -> drop(StreamEndReason.SLOW));
    }

    /** A client has nothing to say during a stream, so whatever comes from it means that it has left. */
    void clientLeft(WatchSubscription subscription) {
        // An answer other than the stream leaves the connection to the next request.
        if (response != null || !exchange.isAnswered()) {
            subscription.close();
            drop(StreamEndReason.CLIENT);
        }
    }

    private void write(boolean last, byte[] bytes, WatchSubscription subscription, Runnable then) {
        sentBytes.addAndGet(bytes.length);
        if (!isChunked() || bytes.length == 0) { // an empty chunk would end the stream
            writeRaw(last, bytes, subscription, then);
            return;
        }
        byte[] head = (Integer.toHexString(bytes.length) + "\r\n").getBytes(StandardCharsets.US_ASCII);
        byte[] tail = last ? STREAM_END : CHUNK_END;
        if (bytes.length <= COPIED_BYTES_MAX) {
            ByteBuffer chunk = ByteBuffer.allocate(head.length + bytes.length + tail.length);
            writeRaw(last, chunk.put(head).put(bytes).put(tail).array(), subscription, then);
        } else {
            Runnable writeTail = () -> writeRaw(last, tail, subscription, then);
            writeRaw(false, head, subscription, () -> writeRaw(false, bytes, subscription, writeTail));
        }
    }

    private boolean isChunked() {
        return exchange.request().getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1;
    }

    private void writeRaw(boolean last, byte[] bytes, WatchSubscription subscription, Runnable then) {
        response.write(last, ByteBuffer.wrap(bytes), Callback.from(InvocationType.NON_BLOCKING, then, failure -> {
            subscription.close();
            drop(StreamEndReason.CLIENT);
        }));
    }

    private void drop(StreamEndReason why) {
        if ((response != null || begin()) && finish(why)) {
            exchange.disconnect();
            exchange.failed(new EofException("the stream was dropped"));
        }
    }

    /** @return whether the caller is the one to end the exchange */
    private boolean finish(StreamEndReason why) {
        boolean first = over.compareAndSet(false, true);
        if (first) {
            metrics.streamEnded(why);
            exchange.streamed(sentBytes.get());
        }
        return first;
    }

    private static StreamEndReason reason(ErrorCode code) {
        return switch (code) {
            case COMPACTED -> StreamEndReason.COMPACTED;
            case NO_LEADER -> StreamEndReason.NO_LEADER;
            case UNAUTHENTICATED -> StreamEndReason.UNAUTHENTICATED;
            case DRAINING -> StreamEndReason.DRAINING;
            default -> StreamEndReason.OTHER;
        };
    }
}
