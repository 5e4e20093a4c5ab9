package io.raftkv.http.server;

import com.google.common.util.concurrent.Uninterruptibles;
import io.raftkv.api.HealthProblem;
import io.raftkv.auth.Authenticator;
import io.raftkv.config.LoadedConfig;
import io.raftkv.http.connection.PortCertificateMonitor;
import io.raftkv.metrics.Metrics;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.component.Graceful;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The agent's HTTP interface, listening from {@link #start} until {@link #close}. */
public final class HttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

    /** A load balancer that checks every second needs three failures to give up a node. */
    private static final Duration LINGER_MAX = Duration.ofMillis(3500);

    private static final Duration QUIET_PERIOD = Duration.ofSeconds(1);
    private static final Duration QUIET_POLL = Duration.ofMillis(50);

    private final Server server;
    private final ServerConnector connector;
    private final HttpServerAssembler assembly;

    private HttpServer(Server server, ServerConnector connector, HttpServerAssembler assembly) {
        this.server = server;
        this.connector = connector;
        this.assembly = assembly;
    }

    /**
     * Listens on {@code server.http_addr}; port 0 selects a free port.
     *
     * @throws IOException if the port cannot be bound; nothing is left running
     */
    public static HttpServer start(
            LoadedConfig loaded,
            EndpointServices services,
            Authenticator authenticator,
            PortCertificateMonitor certificates,
            Metrics metrics)
            throws IOException {
        QueuedThreadPool pool = JettySetup.threadPool();
        Server server = new Server(pool);
        HttpServerAssembler assembly = new HttpServerAssembler(loaded, services, certificates, metrics);
        try {
            // Start the pool early, because the forwarding client shares its threads.
            pool.start();
            ServerConnector connector = assembly.assemble(server, pool, authenticator);
            server.start();
            HttpServer started = new HttpServer(server, connector, assembly);
            LOG.info(
                    "http listening port={} tls={}",
                    started.port(),
                    certificates.http().isPresent());
            return started;
        } catch (Exception e) {
            new HttpServer(server, null, assembly).close();
            throw e instanceof IOException io ? io : new IOException("cannot start the HTTP interface: " + e, e);
        }
    }

    /** Returns the problems that {@code /health} reports. */
    public List<HealthProblem> problems() {
        return assembly.health().problems();
    }

    /** Returns the bound port. */
    public int port() {
        return connector.getLocalPort();
    }

    /**
     * Serves until no more key-value requests arrive, or until load balancers have had time to see that the node is not
     * ready. Connections stay open meanwhile: a client that reconnects just as the port closes would lose its request.
     */
    public void awaitClientsGone() {
        long deadlineNanos = System.nanoTime() + LINGER_MAX.toNanos();
        while (assembly.inFlight().sinceLastDataRequest().compareTo(QUIET_PERIOD) < 0
                && System.nanoTime() - deadlineNanos < 0) {
            Uninterruptibles.sleepUninterruptibly(QUIET_POLL);
        }
    }

    /** Closes the ports. Each open connection is still served, and closed after its next response or a second without one. */
    @SuppressWarnings("FutureReturnValueIgnored") // close() waits for the connections.
    public void stopAccepting() {
        Graceful.shutdown(server);
    }

    /** Stops accepting connections, waits up to five seconds for in-flight requests, and shuts down. */
    @Override
    public void close() {
        try {
            server.stop();
        } catch (Exception e) {
            LOG.warn("http did not stop cleanly cause={}", e.toString());
        }
        for (AutoCloseable component : assembly.components()) {
            try {
                component.close();
            } catch (Exception e) {
                LOG.warn("http component did not stop cleanly cause={}", e.toString());
            }
        }
    }
}
