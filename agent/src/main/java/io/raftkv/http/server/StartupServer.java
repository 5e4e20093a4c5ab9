package io.raftkv.http.server;

import io.raftkv.api.ApiError;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.InitStatus;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.config.AgentConfig;
import io.raftkv.http.ApiProtocol;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.ProtocolError;
import io.raftkv.http.codec.RequestIdGenerator;
import io.raftkv.http.connection.JettyTls;
import io.raftkv.http.connection.RawTargetConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectableChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.IO;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the HTTP port while a starting node waits for other nodes. {@code /health} and {@code /ready} return 503 with
 * the reason, and all other requests except those to the {@link InitEndpoint} are rejected as not ready. It stops before {@link HttpServer} starts.
 */
public final class StartupServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StartupServer.class);
    private static final String RETRY_AFTER_SECONDS = "1";

    private final AgentConfig config;
    private final Optional<JettyTls> tls;
    private final RequestIdGenerator requestIdGenerator = new RequestIdGenerator();
    private final AcceptedChannels accepted = new AcceptedChannels();
    private volatile HealthResponse health;
    private volatile InitEndpoint init;
    private Server server;

    /** Creates the server, which does not listen until a status is reported. */
    public StartupServer(AgentConfig config, Optional<JettyTls> tls) {
        this.config = config;
        this.tls = tls;
    }

    /**
     * Sets the status to report and starts listening if necessary.
     *
     * @param status one word
     * @throws IOException if the port cannot be bound
     * @throws InterruptedException if the process is shutting down
     */
    public void reportStatus(String status, String reason, boolean needsRebuild)
            throws IOException, InterruptedException {
        Map<String, String> details = Map.of(HealthProblem.NEEDS_REBUILD, String.valueOf(needsRebuild));
        health = HealthResponse.of(
                status,
                config.raft().nodeId(),
                List.of(new HealthProblem(HealthProblem.STARTING, reason, null, details)),
                false);
        if (server == null) {
            server = startServer();
        }
    }

    public void serve(InitEndpoint endpoint) {
        init = endpoint;
    }

    private Server startServer() throws IOException, InterruptedException {
        QueuedThreadPool pool = JettySetup.threadPool();
        Server created = new Server(pool);
        try {
            // Use no acceptor threads. Jetty stops an acceptor by interrupting it, and the JDK then leaks a
            // just-accepted connection, which stays open without a response until the process exits.
            ServerConnector connector = JettySetup.connector(created, config, tls, 0);
            connector.addBean(accepted);
            created.addConnector(connector);
            created.setHandler(new NotReadyHandler());
            created.setStopTimeout(0);
            created.start();
            return created;
        } catch (InterruptedException e) {
            stop(created);
            throw e;
        } catch (Exception e) {
            stop(created);
            throw e instanceof IOException io ? io : new IOException("cannot start the HTTP interface: " + e, e);
        }
    }

    @Override
    public void close() {
        if (server != null) {
            stop(server);
            server = null;
        }
    }

    private void stop(Server server) {
        try {
            server.stop();
        } catch (Exception e) {
            LOG.warn("http server of a waiting node did not stop cleanly cause={}", e.toString());
        }
        accepted.channels.forEach(IO::close);
    }

    /** Tracks accepted channels, because Jetty does not close a connection that arrives while it is stopping. */
    private static final class AcceptedChannels implements SelectorManager.AcceptListener {
        private final Set<SelectableChannel> channels = ConcurrentHashMap.newKeySet();

        @Override
        public void onAccepting(SelectableChannel channel) {
            channels.add(channel);
        }

        @Override
        public void onAcceptFailed(SelectableChannel channel, Throwable cause) {
            channels.remove(channel);
        }

        @Override
        public void onClosed(SelectableChannel channel) {
            channels.remove(channel);
        }
    }

    /** Reports the same status to all callers, because a node without a cluster cannot check permissions. */
    private final class NotReadyHandler extends Handler.Abstract.NonBlocking {
        @Override
        public boolean handle(Request request, Response response, Callback callback) throws IOException {
            HealthResponse current = health;
            RawTargetConnection connection =
                    (RawTargetConnection) request.getConnectionMetaData().getConnection();
            String path = connection.target().replaceAll("^https?://[^/]*|\\?.*", "");
            String requestId = requestIdGenerator.resolve(request.getHeaders().get(Exchange.REQUEST_ID));
            response.getHeaders().put(Exchange.JSON);
            response.getHeaders().put(Exchange.REQUEST_ID, requestId);
            if (init != null && InitStatus.PATH.equals(path)) {
                init.handle(request.getMethod(), connection.target().replaceFirst("^[^?]*", ""), request.getHeaders())
                        .whenComplete((status, failure) -> {
                            Object result = status;
                            if (failure instanceof ApiException error) {
                                response.setStatus(error.code().httpStatus());
                                result = new ApiError(
                                        error.getMessage(), error.code().name(), requestId, null);
                            }
                            // The real server replaces this one after a bootstrap.
                            response.getHeaders().put(HttpHeader.CONNECTION, "close");
                            response.write(true, ByteBuffer.wrap(Json.bytes(result)), callback);
                        });
                return true;
            }
            Object body = "/health".equals(path) || "/ready".equals(path)
                    ? current
                    : new ApiError(
                            "this node is " + current.status() + ": "
                                    + current.reasons().get(0),
                            ErrorCode.NOT_READY.name(),
                            requestId,
                            null,
                            current.problems().get(0).details());
            byte[] content = Json.mapper().writeValueAsBytes(body);
            response.setStatus(ErrorCode.NOT_READY.httpStatus());
            Optional<ProtocolError> translated = body instanceof ApiError error
                    ? ApiProtocol.of(path).translate(ErrorCode.NOT_READY, error.error())
                    : Optional.empty();
            if (translated.isPresent()) {
                content = translated.get().body();
                response.setStatus(translated.get().status());
                response.getHeaders().put(translated.get().contentType());
            }
            response.getHeaders().put(HttpHeader.RETRY_AFTER, RETRY_AFTER_SECONDS);
            response.getHeaders().put(HttpHeader.CONTENT_LENGTH, content.length);
            response.write(true, ByteBuffer.wrap(content), callback);
            return true;
        }
    }
}
