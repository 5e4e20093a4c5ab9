package io.raftkv.http;

import java.net.InetSocketAddress;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;

/** One request's use of its HTTP/1.1 connection. */
public final class ClientConnection {
    private final Request request;

    /** The connection's idle timeout before a wait or large response changed it, or 0 if unchanged. */
    private long savedIdleTimeoutMillis;

    ClientConnection(Request request) {
        this.request = request;
    }

    RawTargetConnection http() {
        return (RawTargetConnection) request.getConnectionMetaData().getConnection();
    }

    public ClientSocket socket() {
        return http().socket();
    }

    /** Runs a task on the connection's thread. */
    void execute(Runnable task) {
        http().execute(task);
    }

    /**
     * Sets the connection's idle timeout, which also applies to a write blocked on the client.
     *
     * @param millis 0 for no timeout
     * @return the previous timeout; restore it before the response ends, because the connection may be reused
     */
    public long setIdleTimeout(long millis) {
        EndPoint connection = request.getConnectionMetaData().getConnection().getEndPoint();
        long before = connection.getIdleTimeout();
        connection.setIdleTimeout(millis);
        return before;
    }

    void setIdleTimeoutUntilComplete(long millis) {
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

    /** Closes the connection of a client that has stopped reading. */
    public void disconnect() {
        request.getConnectionMetaData().getConnection().getEndPoint().close();
    }

    String remoteAddress() {
        return request.getConnectionMetaData().getRemoteSocketAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress()
                : "";
    }
}
