package io.raftkv.http;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.auth.AuthException;
import io.raftkv.command.Bytes;
import io.raftkv.http.codec.ResponseChunk;
import io.raftkv.limit.MemoryShortage;
import io.raftkv.limit.Permit;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.TransactionService;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.statemachine.KeySpaceReader;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpHeaderValue;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a response of any size. A chunk is produced only after the previous chunk has been written, so a slow
 * client occupies one chunk of the response budget and no thread. After a failure, the connection is closed without
 * the terminating chunk, which marks the response as incomplete (RFC 9112, section 8).
 */
public final class ChunkedResponse {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkedResponse.class);
    /** Limits a client that reads just often enough to avoid the idle timeout. */
    private static final Duration DURATION_MAX = Duration.ofMinutes(30);

    private final Exchange exchange;
    private final Function<Bytes, CompletableFuture<ResponseChunk>> source;
    private final Runnable closeSource;

    // Each step starts the next, so only one thread at a time uses these fields.
    private Response response;

    private long sentBytes;

    /**
     * Creates a response.
     *
     * @param source produces the chunk that starts at a key; must neither block nor throw
     * @param closeSource runs exactly once after {@link #start}, and never while a chunk is being produced
     */
    public ChunkedResponse(
            Exchange exchange, Function<Bytes, CompletableFuture<ResponseChunk>> source, Runnable closeSource) {
        this.exchange = exchange;
        this.source = source;
        this.closeSource = closeSource;
    }

    /**
     * Sends all chunks from one view, which stays open until the response ends. If the future fails, nothing has been
     * sent.
     *
     * @param next produces the chunk that starts at a key
     */
    public static CompletableFuture<?> fromView(
            Exchange exchange,
            TransactionService views,
            ReadConsistency consistency,
            Function<KeySpaceReader, ResponseChunk> first,
            BiFunction<KeySpaceReader, Bytes, ResponseChunk> next,
            HttpField contentType,
            Function<KeySpaceReader, HttpField> extraHeader) {
        return views.openView(consistency)
                .thenCompose(view -> views.scan(exchange.memory(), view, first).whenComplete((chunk, failure) -> {
                    if (failure != null) {
                        view.close();
                        return;
                    }
                    new ChunkedResponse(
                                    exchange,
                                    from -> views.scan(exchange.memory(), view, state -> next.apply(state, from)),
                                    view::close)
                            .start(chunk, contentType, extraHeader.apply(view));
                }));
    }

    /** Starts the response. The extra header is omitted if an error is sent instead. */
    public void start(ResponseChunk first, HttpField contentType, HttpField extraHeader) {
        if (tryReserve(first)) {
            response = exchange.response().stream(contentType);
        } else {
            exchange.response().awaitMemory(first.content().length(), 0, exchange::serve);
        }
        if (response == null) {
            closeSource.run();
            return;
        }
        exchange.response().limitStream(DURATION_MAX);
        response.getHeaders().put(extraHeader);
        if (exchange.request().getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1) {
            // With "Connection: close", Jetty would end the body by closing the connection, just as a failure does.
            response.getHeaders().put(HttpHeader.TRANSFER_ENCODING, HttpHeaderValue.CHUNKED);
        }
        write(first);
    }

    private void write(ResponseChunk chunk) {
        Optional<Bytes> next = chunk.next();
        sentBytes += chunk.content().length();
        exchange.response().recordStreamedBytes(sentBytes);
        ResponseWriter.write(
                response,
                chunk.isLast(),
                chunk.content().unsafeArray(),
                Callback.from(() -> next.ifPresentOrElse(this::produce, this::finish), this::abort));
    }

    private void produce(Bytes from) {
        source.apply(from).whenComplete((chunk, failure) -> {
            exchange.memory().release();
            if (failure != null) {
                retryOrAbort(from, LeaderTracker.unwrap(failure));
            } else if (!exchange.isStillAuthorized()) {
                abort(new ApiException(ErrorCode.UNAUTHENTICATED, AuthException.INVALID_TOKEN));
            } else if (!tryReserve(chunk)) {
                produceWithMemory(from, chunk.content().length());
            } else {
                write(chunk);
            }
        });
    }

    private void retryOrAbort(Bytes from, Throwable cause) {
        if (cause instanceof MemoryShortage shortage && exchange.memory().canAwait(shortage)) {
            exchange.memory().await(shortage, () -> produce(from));
        } else {
            abort(cause);
        }
    }

    /** Grows the reservation to the largest chunk so far. It never shrinks, so that new responses cannot take it. */
    private boolean tryReserve(ResponseChunk chunk) {
        return exchange.permits()
                .response()
                .tryGrowTo(exchange.response().weight(chunk.content().unsafeArray()));
    }

    /** The wait needs no timeout, because every response that holds memory has one. */
    private void produceWithMemory(Bytes from, int bytes) {
        Permit memory = exchange.permits().response();
        if (exchange.protocol().waitsAtLimits() && memory.canAwait(bytes)) {
            memory.recordDelay();
            memory.await(bytes, () -> produce(from));
        } else {
            abort(memory.reject());
        }
    }

    private void finish() {
        closeSource.run();
        exchange.response().succeeded();
    }

    private void abort(Throwable failure) {
        closeSource.run();
        LOG.warn(
                "response interrupted request_id={} bytes={} reason={}",
                exchange.requestId(),
                sentBytes,
                failure.toString());
        exchange.response().failed(failure);
    }
}
