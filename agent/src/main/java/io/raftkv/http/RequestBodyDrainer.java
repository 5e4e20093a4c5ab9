package io.raftkv.http;

import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Invocable;

/**
 * Reads and drops the rest of a request body that was still arriving when the answer was sent. If we closed the
 * connection at once, it would be reset, and a client that sends everything before it reads would never see why it
 * was refused. Limited in bytes and by the time limit of the exchange; nothing is kept in memory.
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

    /** A client that expects 100 (Continue) has not sent the body and will not, so there is nothing to wait for. */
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
