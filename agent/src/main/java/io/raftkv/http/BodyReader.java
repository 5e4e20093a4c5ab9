package io.raftkv.http;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.http.connection.RawTargetConnection;
import java.io.EOFException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Invocable;

/**
 * Reads a size-limited request body without blocking. Memory is reserved as data arrives. Only a request that can
 * wait reserves its whole length at once, so that partly received bodies cannot block each other. A truncated body is
 * a failure.
 */
final class BodyReader implements Runnable, Invocable {
    /**
     * The bytes of each body that are exempt from the budget, so that large uploads cannot block members and
     * administrators.
     */
    static final int UNCOUNTED_BYTES = 1024;

    private static final byte[] EMPTY = new byte[0];
    private static final int INITIAL_CAPACITY_MAX = 64 * 1024;

    private final Request request;
    private final BodySizeLimit limit;
    private final Exchange exchange;
    private final Consumer<byte[]> onComplete;
    private final Consumer<Throwable> onFailure;
    private final long contentLength;

    private byte[] buffer = EMPTY;
    private int length;
    private boolean ended;

    BodyReader(Exchange exchange, BodySizeLimit limit, Consumer<byte[]> onComplete, Consumer<Throwable> onFailure) {
        this.request = exchange.request();
        this.limit = limit;
        this.exchange = exchange;
        this.onComplete = onComplete;
        this.onFailure = onFailure;
        this.contentLength = request.getLength();
    }

    /** Starts reading, or rejects the body immediately if its declared length is too large. */
    void start() {
        if (contentLength > limit.bytes()) {
            throw tooLarge();
        }
        run();
    }

    @Override
    public void run() {
        try {
            while (!ended) {
                Content.Chunk chunk = request.read();
                if (chunk == null) {
                    request.demand(this);
                    return;
                }
                if (Content.Chunk.isFailure(chunk)) {
                    onFailure.accept(chunk.getFailure());
                    return;
                }
                try {
                    append(chunk);
                } finally {
                    chunk.release();
                }
                ended = chunk.isLast();
                if (!reserveMemory()) {
                    return;
                }
            }
        } catch (ApiException e) {
            // Discarding the rest takes time, during which the other partly received bodies need this memory.
            buffer = EMPTY;
            exchange.permits().body().shrinkTo(0);
            onFailure.accept(e);
            return;
        }
        if (request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING)
                && request.getConnectionMetaData().getConnection() instanceof RawTargetConnection http
                && !http.isLastChunkSeen()) {
            onFailure.accept(new EOFException("the body ended before its last chunk"));
            return;
        }
        onComplete.accept(length == buffer.length ? buffer : Arrays.copyOf(buffer, length));
    }

    private void append(Content.Chunk chunk) {
        int arrived = chunk.remaining();
        if (arrived == 0) {
            return;
        }
        if (length + (long) arrived > limit.bytes()) {
            throw tooLarge();
        }
        if (length + arrived > buffer.length) {
            grow(length + arrived);
        }
        chunk.getByteBuffer().get(buffer, length, arrived);
        length += arrived;
    }

    private void grow(int needed) {
        long preferredCapacity =
                buffer.length == 0 ? Math.min(contentLength, INITIAL_CAPACITY_MAX) : 2L * buffer.length;
        long expected = Math.max(contentLength, announcedBytes());
        if (expected >= needed) {
            preferredCapacity = Math.min(preferredCapacity, expected);
        }
        buffer = Arrays.copyOf(buffer, (int) Math.max(needed, Math.min(preferredCapacity, limit.bytes())));
    }

    /** Returns false if the request was queued, in which case reading continues later. */
    private boolean reserveMemory() {
        long total = Math.max(buffer.length, announcedBytes());
        RequestPermits permits = exchange.permits();
        if (permits.body().tryGrowTo(total - UNCOUNTED_BYTES)) {
            return true;
        }
        long retained = Math.min(total, (long) buffer.length + RpcRequest.RECEIVE_WINDOW_BYTES);
        permits.awaitBodyMemory(total - UNCOUNTED_BYTES, retained, this);
        return false;
    }

    private long announcedBytes() {
        return Math.min(limit.bytes(), exchange.protocol().announcedBodyBytes(exchange, buffer, length));
    }

    private ApiException tooLarge() {
        return new ApiException(
                ErrorCode.TOO_LARGE,
                "the body is larger than " + limit.bytes() + " bytes, the most that " + limit.reason());
    }

    @Override
    public InvocationType getInvocationType() {
        return InvocationType.NON_BLOCKING;
    }
}
