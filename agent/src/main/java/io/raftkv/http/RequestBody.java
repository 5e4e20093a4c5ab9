package io.raftkv.http;

import io.raftkv.limit.WorkingMemory;
import java.util.function.Consumer;
import org.eclipse.jetty.server.Request;

/** A request's body, which is read within a memory budget, or discarded if the response was sent first. */
final class RequestBody {
    /** A string in JSON is buffered as UTF-16 and copied, before its Base64 is decoded. */
    private static final int JSON_COPIES = 3;

    private final Request request;
    private final Exchange exchange;
    private byte[] content = Exchange.EMPTY;
    private boolean decoded;
    private BodyReader reader;
    private volatile boolean complete;
    private volatile RequestBodyDrainer drainer;

    RequestBody(Exchange exchange) {
        this.exchange = exchange;
        this.request = exchange.request();
    }

    void read(BodySizeLimit limit, Runnable next, Consumer<Throwable> onFailure) {
        reader = new BodyReader(
                exchange,
                limit,
                received -> {
                    complete = true;
                    content = received;
                    next.run();
                },
                onFailure);
        reader.start();
    }

    /** Converts a unary RPC's body to a gRPC frame, unless an earlier call has done so. */
    void decode(WorkingMemory memory) {
        if (complete && !decoded && request instanceof RpcRequest rpc) {
            memory.charge(rpc.isJson() ? (long) JSON_COPIES * content.length : 0);
            content = rpc.toFrame(content);
            decoded = true;
        }
    }

    byte[] content() {
        return content;
    }

    boolean isBeingRead() {
        return reader != null && !complete;
    }

    boolean hasUnreadRest() {
        return RequestBodyDrainer.isNeeded(request, complete);
    }

    /** @param onDone receives {@code null}, or the reason that the connection cannot be reused */
    void discardRest(Consumer<Throwable> onDone) {
        drainer = new RequestBodyDrainer(request, onDone);
        drainer.run();
    }

    /** Stops {@link #discardRest}, or returns false if it has not been called. */
    boolean abortDiscarding() {
        RequestBodyDrainer started = drainer;
        if (started != null) {
            started.abort();
        }
        return started != null;
    }
}
