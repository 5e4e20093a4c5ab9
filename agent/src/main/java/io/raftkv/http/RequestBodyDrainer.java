package io.raftkv.http;

import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Invocable;

/**
 * Reads and discards the rest of a request body that was still arriving when the response was sent. Closing the
 * connection immediately would reset it, and a client that sends everything before reading would never see the error.
 * Draining is bounded by a byte limit and the exchange's timeout, and buffers nothing.
 */
final class RequestBodyDrainer implements Runnable, Invocable {
    private static final long BYTES_MAX = 64L << 20;

    private final Request request;
    private final Consumer<Throwable> onDone;
    private final AtomicBoolean finished = new AtomicBoolean();
    private long discardedBytes;

    RequestBodyDrainer(Request request, Consumer<Throwable> onDone) {
        this.request = request;
        this.onDone = onDone;
    }

    /**
     * Returns whether a body remains to be drained. A client that expects 100 (Continue) has not sent the body and
     * never will.
     */
    static boolean isNeeded(Request request, boolean bodyComplete) {
        return !bodyComplete
                && request.getLength() != 0
                && (request.getLength() > 0 || request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING))
                && !request.getHeaders().contains(HttpHeader.EXPECT);
    }

    @Override
    public void run() {
        while (!finished.get()) {
            Content.Chunk chunk = request.read();
            if (chunk == null) {
                request.demand(this);
                return;
            }
            if (Content.Chunk.isFailure(chunk)) {
                finish(chunk.getFailure());
                return;
            }
            discardedBytes += chunk.remaining();
            boolean last = chunk.isLast();
            chunk.release();
            if (last || discardedBytes > BYTES_MAX) {
                // Jetty closes a connection if its request was not read to the end.
                finish(null);
                return;
            }
        }
    }

    void abort() {
        finish(new TimeoutException("the client kept sending the body after the response was sent"));
    }

    private void finish(Throwable failure) {
        if (finished.compareAndSet(false, true)) {
            onDone.accept(failure);
        }
    }

    @Override
    public InvocationType getInvocationType() {
        return InvocationType.NON_BLOCKING;
    }
}
