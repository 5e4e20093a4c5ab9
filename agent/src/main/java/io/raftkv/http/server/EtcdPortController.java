package io.raftkv.http.server;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.http.etcd.EtcdRoutes;
import io.raftkv.node.NodeService;
import io.raftkv.node.RevisionServices;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http2.SessionContainer;
import org.eclipse.jetty.http2.api.Session;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.internal.HttpConnection;
import org.eclipse.jetty.util.IO;
import org.eclipse.jetty.util.component.Graceful;
import org.eclipse.jetty.util.component.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the etcd port after a ReadIndex round, and closes it while the node is excluded from the cluster. etcd's Go
 * client ignores health checks and never retries a write, so it avoids only the nodes that refuse its connections.
 */
final class EtcdPortController implements Graceful {
    /** Much shorter than an election timeout, after which a removed node can no longer forward writes. */
    static final long CHECK_MILLIS = 50;

    /** Outlasts a write's wait for an election, but not the server's stop timeout. */
    private static final long CLOSING_IDLE_MILLIS = 4000;

    /** An HTTP/1.1 client gets no GOAWAY, and its idle connection takes two timeouts to close. Requests ignore this timeout. */
    private static final long CLOSING_HTTP1_IDLE_MILLIS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(EtcdPortController.class);
    private static final HealthProblem CLOSED = new HealthProblem(
            HealthProblem.CATCHING_UP, "the etcd port is closed until this node is an up-to-date member");

    private final ServerConnector connector;
    private final EtcdRoutes routes;
    private final NodeService node;
    private final RevisionServices revisions;
    /** Holds the address without listening, so that clients are refused and no other socket takes the port. */
    private final Socket reservation = new Socket();

    private volatile State state = State.CLOSED;
    private volatile HealthProblem problem = CLOSED;
    /** The current ReadIndex round, or {@code null}. */
    private CompletableFuture<?> round;

    private CompletableFuture<Void> connectionsClosed;

    private enum State {
        CLOSED,
        OPEN,
        CLOSING,
        SHUT_DOWN
    }

    /** @throws IOException if the connector's address is unavailable */
    EtcdPortController(ServerConnector connector, EtcdRoutes routes, NodeService node, RevisionServices revisions)
            throws IOException {
        this.connector = connector;
        this.routes = routes;
        this.node = node;
        this.revisions = revisions;
        // By default, a closing connector drops a connection whose RPCs have waited for one second.
        connector.setShutdownIdleTimeout(CLOSING_IDLE_MILLIS);
        InetSocketAddress address = connector.getHost() == null
                ? new InetSocketAddress(connector.getPort())
                : new InetSocketAddress(connector.getHost(), connector.getPort());
        try {
            reservation.setReuseAddress(true); // The previous process's connections may be in TIME_WAIT.
            reservation.bind(address);
            reservation.setReuseAddress(false);
        } catch (IOException e) {
            IO.close(reservation);
            throw new IOException("Failed to bind to " + address + " (etcd.addr)", e);
        }
    }

    /** Returns the node's readiness, which requires an open port, so that a rolling restart waits for the port. */
    HealthResponse ready() {
        HealthResponse ready = node.ready();
        return state == State.OPEN || !ready.problems().isEmpty()
                ? ready
                : HealthResponse.of("not ready", ready.nodeId(), List.of(problem), null);
    }

    /** Must be called every {@link #CHECK_MILLIS}. */
    synchronized void check() {
        if (state == State.CLOSING || state == State.SHUT_DOWN) {
            expireIdleGatewayConnections();
        }
        if (state == State.CLOSED && connector.getServer().isStarted() && hasCaughtUp()) {
            open();
        } else if (state == State.OPEN && node.isExcluded()) {
            beginClosing();
        } else if (state == State.CLOSING && connectionsClosed.isDone()) {
            LifeCycle.stop(connector);
            connector.getServer().removeConnector(connector);
            state = State.CLOSED;
        } else if (state == State.CLOSING) {
            sendGoAway(); // A connection may have completed its handshake meanwhile.
        }
    }

    private void expireIdleGatewayConnections() {
        for (EndPoint socket : connector.getConnectedEndPoints()) {
            EndPoint plain = socket.getConnection() instanceof SslConnection tls ? tls.getSslEndPoint() : socket;
            if (plain.getConnection() instanceof HttpConnection) {
                socket.setIdleTimeout(CLOSING_HTTP1_IDLE_MILLIS);
            }
        }
    }

    private boolean hasCaughtUp() {
        if (node.isExcluded()) {
            round = null;
        } else if (round == null || round.isCompletedExceptionally()) {
            round = revisions.current();
        }
        return round != null && round.isDone() && !round.isCompletedExceptionally();
    }

    private void open() {
        round = null;
        routes.acceptStreams();
        IO.close(reservation);
        try {
            connector.open();
        } catch (IOException e) {
            if (problem.equals(CLOSED)) {
                LOG.error("cannot open the etcd port, will retry cause=\"{}\"", e.getMessage());
            }
            problem = new HealthProblem(
                    HealthProblem.STARTING,
                    "cannot open the etcd port: " + e.getMessage(),
                    "stop the process that uses the port, or change etcd.addr");
            return;
        }
        LifeCycle.start(connector);
        connector.getServer().addConnector(connector);
        connector.getServer().manage(connector);
        state = State.OPEN;
        problem = CLOSED;
        LOG.info("etcd port opened port={}", connector.getLocalPort());
    }

    private void beginClosing() {
        state = State.CLOSING;
        connectionsClosed = connector
                .shutdown()
                .copy()
                .completeOnTimeout(null, connector.getServer().getStopTimeout(), TimeUnit.MILLISECONDS);
        sendGoAway();
        routes.endStreams("this node is removed, fenced or suspended");
        LOG.warn("etcd port closed, because this node is removed, fenced or suspended");
    }

    /**
     * Makes clients finish their RPCs and send new RPCs to other nodes. It shuts down each session and not the container,
     * which would reject all sessions even after the port reopens.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The connector's future covers all connections.
    private void sendGoAway() {
        connector
                .getContainedBeans(SessionContainer.class)
                .forEach(container -> container.getSessions().forEach(Session::shutdown));
    }

    /** Ends the streams, for which Jetty would wait after its GOAWAY. */
    @Override
    public synchronized CompletableFuture<Void> shutdown() {
        state = State.SHUT_DOWN;
        IO.close(reservation);
        routes.endStreams("this node is stopping");
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean isShutdown() {
        return state == State.SHUT_DOWN;
    }
}
