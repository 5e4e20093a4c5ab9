package io.raftkv.http;

import java.util.Optional;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Request;

/** One request's use of its connection. */
public final class ClientConnection {
    private final Request request;
    private final ClientSocket socket;
    /** {@code null} for HTTP/1.1. */
    private final MultiplexedRequest stream;

    /** The connection's idle timeout before a wait or large response changed it, or 0 if unchanged. */
    private long savedIdleTimeoutMillis;

    ClientConnection(Request request) {
        this.request = request;
        this.stream = Request.as(request, MultiplexedRequest.class);
        this.socket = ClientSocket.of(endPoint());
    }

    private RawTargetConnection http() {
        return (RawTargetConnection) request.getConnectionMetaData().getConnection();
    }

    public ClientSocket socket() {
        return socket;
    }

    String target() {
        return stream == null ? http().target() : request.getHttpURI().getPathQuery();
    }

    public boolean isMultiplexed() {
        return stream != null;
    }

    boolean isEncrypted() {
        return endPoint() instanceof SslConnection.SslEndPoint;
    }

    Optional<String> certificateName() {
        return stream == null ? Optional.empty() : stream.certificateName();
    }

    /** Runs a task on the connection's thread if the client cancels this HTTP/2 request, as it does at its deadline. */
    void onReset(Runnable listener) {
        // A stream's messages are excluded, because their listeners would accumulate for as long as the stream is open.
        if (request instanceof MultiplexedRequest) {
            request.addFailureListener(failure -> execute(listener));
        }
    }

    /** Runs a task on the connection's thread. */
    void execute(Runnable task) {
        if (stream == null) {
            http().execute(task);
        } else {
            socket().execute(task);
        }
    }

    /**
     * Sets the connection's idle timeout, which also applies to a write blocked on the client.
     *
     * @param millis 0 for no timeout
     * @return the previous timeout; restore it before the response ends, because the connection may be reused
     */
    public long setIdleTimeout(long millis) {
        EndPoint connection = endPoint();
        long before = connection.getIdleTimeout();
        connection.setIdleTimeout(millis);
        return before;
    }

    void setIdleTimeoutUntilComplete(long millis) {
        if (stream != null) {
            return; // each stream has its own idle timeout
        }
        long before = setIdleTimeout(millis);
        if (savedIdleTimeoutMillis == 0) {
            savedIdleTimeoutMillis = before;
        }
    }

    void restoreIdleTimeout() {
        if (savedIdleTimeoutMillis > 0) {
            setIdleTimeout(savedIdleTimeoutMillis);
        }
    }

    /** Drops a client that has stopped reading. Its other streams continue, unless the whole socket is blocked. */
    public void disconnect() {
        if (stream == null || socket().getWriteFlusher().isPending()) {
            endPoint().close();
        } else {
            stream.reset();
        }
    }

    String remoteAddress() {
        return socket.address();
    }

    private EndPoint endPoint() {
        return request.getConnectionMetaData().getConnection().getEndPoint();
    }
}
