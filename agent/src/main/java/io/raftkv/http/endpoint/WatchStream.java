package io.raftkv.http.endpoint;

import io.raftkv.http.Exchange;
import io.raftkv.http.codec.ChunkFraming;
import io.raftkv.limit.Client;
import io.raftkv.metrics.StreamEndReason;
import io.raftkv.metrics.WatchMetrics;
import io.raftkv.node.watch.EncodedWatchResponse;
import io.raftkv.node.watch.WatchSink;
import io.raftkv.node.watch.WatchSubscription;
import io.raftkv.node.watch.WatchTermination;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;

/**
 * A streaming response to {@code GET /watch}. The stream starts with the first delivery, so an earlier failure is a
 * regular error response. Writes start on the connection's selector thread.
 */
final class WatchStream implements WatchSink {
    private static final HttpField NDJSON = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/x-ndjson");

    /** When a stream ends, its client should use another node and must not delay this node's shutdown. */
    private static final HttpField CONNECTION_CLOSE = new PreEncodedHttpField(HttpHeader.CONNECTION, "close");

    /** Watchers share the bytes of a delivery, so only small ones are copied to save system calls. */
    private static final int COPIED_BYTES_MAX = 2048;

    private final Exchange exchange;
    private final WatchWriteScheduler writeScheduler;
    private final WatchMetrics metrics;
    private final AtomicBoolean finished = new AtomicBoolean();
    /** {@code null} until the stream has begun. */
    private volatile Response response;

    private final AtomicLong sentBytes = new AtomicLong();

    WatchStream(Exchange exchange, WatchWriteScheduler writeScheduler, WatchMetrics metrics) {
        this.exchange = exchange;
        this.writeScheduler = writeScheduler;
        this.metrics = metrics;
    }

    @Override
    public Client client() {
        return exchange.client();
    }

    @Override
    public boolean isAuthorized() {
        return exchange.isStillAuthorized();
    }

    @Override
    public void send(EncodedWatchResponse delivery, WatchSubscription subscription) {
        writeScheduler.execute(exchange, () -> {
            if (finished.get() || (response == null && !begin())) {
                subscription.close();
                return;
            }
            write(false, delivery.bytes(), subscription, () -> {
                metrics.sent(delivery.changes(), delivery.dueNanos());
                subscription.sent();
            });
        });
    }

    /** @return false if the request received a different response */
    private boolean begin() {
        exchange.response().header(Exchange.NO_BUFFERING);
        if (exchange.method().equals("HEAD")) {
            exchange.respond(200, NDJSON, Exchange.EMPTY);
            return false;
        }
        Response started = exchange.response().stream(NDJSON);
        if (started == null) {
            return false;
        }
        started.getHeaders().put(CONNECTION_CLOSE);
        if (isChunked()) {
            ChunkFraming.begin(started);
        }
        metrics.streamStarted();
        response = started;
        return true;
    }

    @Override
    public void end(WatchTermination watchTermination, WatchSubscription subscription) {
        writeScheduler.execute(exchange, () -> {
            if (response == null || finished.get()) {
                exchange.error(watchTermination.code(), watchTermination.message(), watchTermination.oldest());
                subscription.close();
                return;
            }
            write(true, JsonWatchEncoder.finalLines(watchTermination), subscription, () -> {
                if (finish(WatchEndpoint.endReason(watchTermination.code()))) {
                    exchange.response().succeeded();
                }
                subscription.close();
            });
        });
    }

    @Override
    public void disconnect() {
        writeScheduler.execute(exchange, () -> abort(StreamEndReason.SLOW));
    }

    /** Ends the stream on any client input. Clients send nothing during a stream, so input indicates a disconnect. */
    void onClientDisconnect(WatchSubscription subscription) {
        // After a non-streaming response, the connection stays open for the next request.
        if (response != null || !exchange.hasResponded()) {
            subscription.close();
            abort(StreamEndReason.CLIENT);
        }
    }

    private void write(boolean last, byte[] bytes, WatchSubscription subscription, Runnable onWritten) {
        sentBytes.addAndGet(bytes.length);
        if (!isChunked() || bytes.length == 0) { // an empty chunk would end the stream
            writeRaw(last, bytes, subscription, onWritten);
            return;
        }
        if (bytes.length <= COPIED_BYTES_MAX) {
            writeRaw(last, ChunkFraming.frame(bytes, last), subscription, onWritten);
        } else {
            Runnable writeTail = () -> writeRaw(last, ChunkFraming.tail(last), subscription, onWritten);
            writeRaw(
                    false,
                    ChunkFraming.head(bytes.length),
                    subscription,
                    () -> writeRaw(false, bytes, subscription, writeTail));
        }
    }

    private boolean isChunked() {
        return ChunkFraming.appliesTo(exchange.request());
    }

    private void writeRaw(boolean last, byte[] bytes, WatchSubscription subscription, Runnable onWritten) {
        response.write(last, ByteBuffer.wrap(bytes), Callback.from(InvocationType.NON_BLOCKING, onWritten, failure -> {
            subscription.close();
            abort(StreamEndReason.CLIENT);
        }));
    }

    private void abort(StreamEndReason endReason) {
        if ((response != null || begin()) && finish(endReason)) {
            exchange.connection().disconnect();
            exchange.response().failed(new EofException("the stream was dropped"));
        }
    }

    /** @return true if this is the first call, whose caller must complete the exchange */
    private boolean finish(StreamEndReason endReason) {
        boolean first = finished.compareAndSet(false, true);
        if (first) {
            metrics.streamEnded(endReason);
            exchange.response().recordStreamedBytes(sentBytes.get());
        }
        return first;
    }
}
