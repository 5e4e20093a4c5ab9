package io.raftkv.http;

import io.raftkv.http.connection.ClientSocket;
import io.raftkv.http.connection.RawTargetConnection;
import java.util.Optional;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Request;

/** One request's use of its connection. */
public final class ClientConnection {
    private final Request request;
    private final ClientSocket socket;
    /** {@code null} on the HTTP port. */
    private final RpcRequest rpc;

    /** The connection's idle timeout before a wait or large response changed it, or 0 if unchanged. */
    private long savedIdleTimeoutMillis;

    ClientConnection(Request request) {
        this.request = request;
        this.rpc = Request.as(request, RpcRequest.class);
        this.socket = ClientSocket.of(endPoint());
    }

    public ClientSocket socket() {
        return socket;
    }

    public String target() {
        return rpc == null
                ? ((RawTargetConnection) request.getConnectionMetaData().getConnection()).target()
                : rpc.path();
    }

    /** Returns whether the request arrived on the etcd port, and not from a follower. */
    public boolean isRpc() {
        return rpc != null;
    }

    public boolean isMultiplexed() {
        return rpc != null && rpc.isMultiplexed();
    }

    /** Returns whether the body is a request of etcd's JSON gateway. The messages of a stream have already been converted. */
    boolean hasGatewayBody() {
        return request == rpc && rpc.isJson();
    }

    /** See {@link ClientSocket#onInput}. The request's body must have been read. */
    public void onInput(Runnable listener) {
        socket.onInput(listener);
    }

    public boolean isEncrypted() {
        return endPoint() instanceof SslConnection.SslEndPoint;
    }

    public Optional<String> certificateName() {
        return rpc == null ? Optional.empty() : rpc.certificateName();
    }

    /** Runs a task on the connection's thread if the client cancels this HTTP/2 request, as it does at its deadline. */
    void onReset(Runnable listener) {
        // A stream's messages are excluded, because their listeners would accumulate for as long as the stream is open.
        if (request instanceof RpcRequest) {
            request.addFailureListener(failure -> execute(listener));
        }
    }

    /** Runs a task on the connection's thread. */
    public void execute(Runnable task) {
        socket.execute(task);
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
        if (isMultiplexed()) {
            return; // each stream has its own idle timeout
        }
        // A streaming RPC ignores the timeout unless a write is blocked.
        long before = setIdleTimeout(isRpc() ? ResponseWriter.WRITE_TIMEOUT.toMillis() : millis);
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
        if (!isMultiplexed() || socket().getWriteFlusher().isPending()) {
            endPoint().close();
        } else {
            rpc.reset();
        }
    }

    public String remoteAddress() {
        return socket.address();
    }

    private EndPoint endPoint() {
        return request.getConnectionMetaData().getConnection().getEndPoint();
    }
}
