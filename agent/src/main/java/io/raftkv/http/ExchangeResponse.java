package io.raftkv.http;

import io.raftkv.api.ApiError;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.http.codec.ProtocolError;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;

/** Sends an exchange's only response, whole or as a stream, and completes the exchange once it has been written. */
public final class ExchangeResponse implements Callback {
    /** Prevents a caching proxy from serving a stale value for a linearizable read. */
    private static final HttpField NO_CACHE = new PreEncodedHttpField(HttpHeader.CACHE_CONTROL, "no-cache, no-store");

    /** Prevents web pages from loading a value as a script or style sheet. */
    private static final HttpField NO_SNIFF = new PreEncodedHttpField("X-Content-Type-Options", "nosniff");

    /** An HTTP/2 connection can have hundreds of unread responses, so smaller responses count toward the budget. */
    private static final int MULTIPLEXED_LARGE_BYTES = 16 << 10;

    private final Exchange exchange;
    private final ServerContext context;
    private final RequestProgress progress;
    private final ResponseWriter writer;
    private final Callback callback;
    private final Thread dispatchThread = Thread.currentThread();
    private int untranslatedStatus;

    ExchangeResponse(Exchange exchange, RequestProgress progress, Response response, Callback callback) {
        this.exchange = exchange;
        this.context = exchange.context();
        this.progress = progress;
        this.writer = new ResponseWriter(response);
        this.callback = callback;
    }

    public int status() {
        return writer.status();
    }

    /** Returns the status that a native client would have received, which distinguishes more kinds of errors. */
    public int nativeStatus() {
        return untranslatedStatus == 0 ? status() : untranslatedStatus;
    }

    public int bytes() {
        return writer.bytes();
    }

    /** Sets a response header. Has no effect after the response was sent. */
    public void header(HttpField field) {
        if (!progress.hasResponded()) {
            writer.header(field);
        }
    }

    /** Returns a header of the sent response. */
    public String header(HttpHeader header) {
        return writer.header(header);
    }

    /** @param extraHeader an additional header, or {@code null} for none */
    void respond(int status, HttpField contentType, byte[] content, HttpField extraHeader) {
        if (progress.hasResponded()) {
            return;
        }
        if (progress.isPartlyApplied() && status >= 400) {
            if (progress.claimResponse()) {
                sendError(
                        ErrorCode.OUTCOME_UNKNOWN,
                        "the write was interrupted after part of it was applied; repeat the request");
            }
            return;
        }
        int bytes = exchange.permits() == null ? 0 : weight(content);
        if (bytes == 0 || exchange.permits().response().tryGrowTo(bytes)) {
            if (progress.claimResponse()) {
                send(status, contentType, content, extraHeader);
            }
        } else if (exchange.isRepeatable()) {
            awaitMemory(bytes, 0, exchange::serve);
        } else {
            awaitMemory(bytes, bytes, () -> respond(status, contentType, content, extraHeader));
        }
    }

    /** Runs the next step once the response memory is reserved, or fails the request if it cannot wait. */
    void awaitMemory(int bytes, int retainedBytes, Runnable next) {
        if (progress.hasResponded()) {
            return;
        }
        try {
            exchange.permits().awaitResponseMemory(bytes, retainedBytes, next);
        } catch (ApiException rejection) {
            exchange.failAtLimit(rejection);
        }
    }

    /** Returns the response memory that this content needs. */
    int weight(byte[] content) {
        return exchange.connection().isMultiplexed() && content.length >= MULTIPLEXED_LARGE_BYTES
                ? content.length
                : ResponseWriter.weight(content);
    }

    /**
     * Starts a response of unknown length. The caller writes it and then calls {@link #succeeded} or {@link #failed}.
     *
     * @return {@code null} if a response was already sent
     */
    public Response stream(HttpField contentType) {
        if (exchange.rejectIfRevoked() || !progress.claimResponse()) {
            return null;
        }
        exchange.memory().release();
        // Blocking is safe: backups are the only audited streams, and they run on their own threads.
        context.recorder().audit(exchange, 200, Exchange.EMPTY).ifPresent(CompletableFuture::join);
        setHeaders(contentType, null);
        exchange.protocol().trailers(exchange).ifPresent(writer::trailers);
        return writer.stream();
    }

    /** Disconnects the client if it stops reading a streamed response, or has not finished within the limit. */
    void limitStream(Duration limit) {
        exchange.connection().setIdleTimeoutUntilComplete(ResponseWriter.WRITE_TIMEOUT.toMillis());
        writer.expireAfter(limit);
    }

    public void recordStreamedBytes(long bytes) {
        writer.recordStreamedBytes(bytes);
    }

    /** Writes the response, usually on the connection's thread, so that the thread that produced it can continue. */
    private void send(int status, HttpField contentType, byte[] content, HttpField extraHeader) {
        if (exchange.permits() != null) {
            exchange.memory().release();
        }
        Runnable sending = () -> {
            if (status >= 400 && sendTranslated(status, content, extraHeader)) {
                return;
            }
            setHeaders(contentType, extraHeader);
            if (status == 200) {
                exchange.protocol().trailers(exchange).ifPresent(writer::trailers);
            }
            if (ResponseWriter.weight(content) > 0) {
                // A buffered response gets a shorter timeout than an idle connection between requests.
                exchange.connection().setIdleTimeoutUntilComplete(ResponseWriter.WRITE_TIMEOUT.toMillis());
            }
            writer.send(status, content, this);
        };
        Optional<CompletableFuture<Void>> audited = context.recorder().audit(exchange, status, content);
        if (audited.isPresent()) {
            audited.get().thenRun(() -> exchange.connection().execute(sending));
        } else if (Thread.currentThread() == dispatchThread || isLoneSmallResponse(content)) {
            sending.run();
        } else {
            exchange.connection().execute(sending);
        }
    }

    /**
     * Returns whether a nonblocking write is faster than a wakeup that no other response would share. Logged requests
     * are excluded, because a blocked log must not stall the Raft thread that has the result.
     */
    private boolean isLoneSmallResponse(byte[] content) {
        return !exchange.isParked()
                && ResponseWriter.weight(content) == 0
                && context.recorder().inFlightCount() == 1
                && !context.recorder().isLogged(exchange);
    }

    /** Only the node that the client contacted translates an error, because a forwarding node reads the native form. */
    private boolean sendTranslated(int status, byte[] content, HttpField extraHeader) {
        if (!exchange.connection().isRpc()
                && ForwardingAuthenticator.isPresentIn(exchange.request().getHeaders())) {
            return false;
        }
        Optional<ProtocolError> translated = exchange.protocol().translate(status, content, exchange);
        translated.ifPresent(error -> {
            untranslatedStatus = status;
            setHeaders(error.contentType(), error.status() == status ? extraHeader : null);
            error.headers().forEach(writer::header);
            writer.send(error.status(), error.body(), this);
        });
        return translated.isPresent();
    }

    private void setHeaders(HttpField contentType, HttpField extraHeader) {
        writer.header(new HttpField(Exchange.REQUEST_ID, exchange.requestId()));
        writer.header(NO_CACHE);
        writer.header(NO_SNIFF);
        HttpField cluster = context.clusterField();
        if (cluster != null) {
            writer.header(cluster);
        }
        if (contentType != null) {
            writer.header(contentType);
        }
        if (extraHeader != null) {
            writer.header(extraHeader);
        }
        String timing = context.recorder().serverTiming(exchange);
        if (timing != null) {
            writer.header(new HttpField("Server-Timing", timing));
        }
    }

    /** Handles a request timeout. */
    void expire(Duration limit) {
        if (exchange.requestBody().abortDiscarding()) {
            return;
        }
        RequestStage stage = progress.stage();
        // If the stage changes concurrently, the next sweep sees the new stage.
        if (stage == RequestStage.ANSWERED && writer.isOverdue()) {
            // A client that reads an occasional byte is never idle and would keep the response in memory forever.
            exchange.connection().disconnect();
        }
        if (!progress.claimResponseAt(stage)) {
            return;
        }
        ErrorCode code = ErrorCode.TIMEOUT;
        String message = "no result within " + limit.toMillis() + " ms";
        if (exchange.requestBody().isBeingRead() && !exchange.isQueued()) {
            code = ErrorCode.BAD_REQUEST;
            message = "the body was not complete within " + limit.toMillis() + " ms";
        } else if (progress.isPartlyApplied()
                || (stage == RequestStage.HANDED_OVER && exchange.route().writes())) {
            code = ErrorCode.OUTCOME_UNKNOWN;
            message += "; the request may still take effect";
        }
        sendError(code, message);
    }

    /** Sends an error after the response has been claimed. */
    private void sendError(ErrorCode code, String message) {
        byte[] content = ErrorBodyEncoder.of(new ApiError(message, code.name(), exchange.requestId(), null));
        send(code.httpStatus(), Exchange.JSON, content, null);
    }

    /** Called when the response has been written. */
    @Override
    public void succeeded() {
        if (exchange.requestBody().hasUnreadRest()) {
            exchange.requestBody().discardRest(this::complete);
        } else {
            complete(null);
        }
    }

    @Override
    public void failed(Throwable failure) {
        complete(failure);
    }

    @Override
    public InvocationType getInvocationType() {
        return InvocationType.NON_BLOCKING;
    }

    private void complete(Throwable failure) {

        exchange.finish();
        if (failure == null) {
            callback.succeeded();
        } else {
            callback.failed(failure);
        }
    }
}
