package io.raftkv.http.etcd;

import io.raftkv.api.ApiException;
import io.raftkv.http.Exchange;
import io.raftkv.http.StreamBacklog;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.codec.GrpcCode;
import io.raftkv.http.codec.GrpcStatus;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.connection.ClientSocket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transport of a bidirectional RPC. Any thread may send; messages are written in the order of the calls. The listener
 * and all writes run on the connection's selector thread.
 */
final class GrpcStream {

    private static final Logger LOG = LoggerFactory.getLogger(GrpcStream.class);

    private final Exchange exchange;
    private final ClientSocket socket;
    private final Response response;
    private final FrameSplitter splitter;
    private final Set<GrpcStream> open;
    private final StreamBacklog unread;

    // These fields are confined to the selector thread.
    private final Queue<Write> writes = new ArrayDeque<>();
    private GrpcStreamListener listener;
    private boolean writing;
    private boolean closed;

    /** {@code null} until the RPC is ending. */
    private volatile HttpFields trailers;

    private record Write(ByteBuffer bytes, boolean last, Runnable onWritten) {}

    /** @param open contains this stream from its start until it is closed */
    GrpcStream(Exchange exchange, Response response, int messageBytesMax, Set<GrpcStream> open) {
        this.exchange = exchange;
        this.socket = exchange.connection().socket();
        this.response = response;
        this.splitter = ((EtcdPortRequest) exchange.request()).splitter(messageBytesMax);
        this.open = open;
        this.unread = new StreamBacklog(exchange);
    }

    Exchange exchange() {
        return exchange;
    }

    Response response() {
        return response;
    }

    void start(GrpcStreamListener rpc) {
        response.setTrailersSupplier(() -> trailers);
        listener = rpc;
        open.add(this);
        socket.execute(() -> {
            exchange.request().addFailureListener(failure -> socket.execute(() -> close(failure)));
            read();
        });
    }

    /** Runs a step of the RPC on the selector thread. An exception ends the RPC. */
    void execute(Runnable step) {
        socket.execute(() -> {
            try {
                step.run();
            } catch (RuntimeException e) {
                fail(e);
            }
        });
    }

    /** Sends the response to one of the client's messages, or drops a client that has left too many unread. */
    void reply(byte[] frame) {
        if (unread.tryAdd()) {
            send(frame, BufferUtil.EMPTY_BUFFER, unread::remove);
        } else {
            disconnect();
        }
    }

    /** Sends a frame in two parts, of which the second may be shared with other streams. The caller limits the backlog. */
    void send(byte[] start, ByteBuffer rest, Runnable onWritten) {
        socket.execute(() -> {
            if (trailers != null) {
                return;
            }
            if (rest.hasRemaining()) {
                writes.add(new Write(ByteBuffer.wrap(start), false, () -> {}));
            }
            writes.add(new Write(rest.hasRemaining() ? rest : ByteBuffer.wrap(start), false, onWritten));
            writeNext();
        });
    }

    /** Ends the RPC after the messages that have been sent. */
    void end(HttpFields status) {
        socket.execute(() -> {
            if (trailers == null) {
                trailers = status;
                writes.add(new Write(BufferUtil.EMPTY_BUFFER, true, () -> close(null)));
                writeNext();
            }
        });
    }

    /** Ends the RPC with a status after which clients resume it on another node. */
    void endUnavailable(String reason) {
        end(new GrpcStatus(GrpcCode.UNAVAILABLE, reason).headers());
    }

    void disconnect() {
        socket.execute(() -> {
            if (!closed) {
                exchange.connection().disconnect();
                close(new EofException("the client stopped reading"));
            }
        });
    }

    /** Reads one chunk at a time, so that a client that floods its stream does not delay other connections. */
    private void read() {
        if (trailers != null) {
            return;
        }
        Content.Chunk chunk = exchange.request().read();
        if (Content.Chunk.isFailure(chunk, true)) {
            close(chunk.getFailure());
        } else if (chunk == null || Content.Chunk.isFailure(chunk) || consume(chunk)) {
            // A transient failure is the idle timeout, which applies only to writes.
            exchange.request().demand(Invocable.from(InvocationType.NON_BLOCKING, () -> socket.execute(this::read)));
        }
    }

    /** @return whether to continue reading */
    private boolean consume(Content.Chunk chunk) {
        try {
            splitter.accept(chunk.getByteBuffer(), listener::onMessage);
            if (!chunk.isLast()) {
                return true;
            }
            if (splitter.isInsideFrame()) {
                throw QueryParameters.badRequest("the stream ended inside a message");
            }
            if (!exchange.connection().isMultiplexed()) {
                exchange.connection().onInput(this::onInputAfterRequest);
            }
            listener.onInputEnded();
        } catch (RuntimeException e) {
            fail(e);
        } finally {
            chunk.release();
        }
        return false;
    }

    private void fail(RuntimeException failure) {
        if (failure instanceof ApiException error) {
            end(EtcdError.translate(error.code(), error.getMessage()).headers());
        } else {
            LOG.error("stream failed request_id={}", exchange.requestId(), failure);
            end(new GrpcStatus(GrpcCode.INTERNAL, "the stream failed on this node; see the agent's log").headers());
        }
    }

    /** An HTTP/1.1 client cancels by closing its connection. After the response, the input is its next request. */
    private void onInputAfterRequest() {
        if (trailers == null) {
            close(new EofException("the client closed the connection"));
        }
    }

    private void writeNext() {
        if (writing || writes.isEmpty()) {
            return;
        }
        writing = true;
        Write next = writes.remove();
        response.write(
                next.last(),
                next.bytes(),
                Callback.from(
                        InvocationType.NON_BLOCKING,
                        () -> socket.execute(() -> onWritten(next)),
                        failure -> socket.execute(() -> close(failure))));
    }

    private void onWritten(Write write) {
        writing = false;
        write.onWritten().run();
        writeNext();
    }

    /** @param failure {@code null} if the trailers were written */
    private void close(Throwable failure) {
        if (closed) {
            return;
        }
        closed = true;
        trailers = Objects.requireNonNullElseGet(
                trailers, () -> new GrpcStatus(GrpcCode.UNAVAILABLE, "the stream was interrupted").headers());
        writes.clear();
        unread.close();
        open.remove(this);
        listener.onClosed();
        if (failure == null) {
            exchange.response().succeeded();
        } else {
            exchange.response().failed(new EofException(failure));
        }
    }
}
