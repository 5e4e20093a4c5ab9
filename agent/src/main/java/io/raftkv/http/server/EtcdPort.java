package io.raftkv.http.server;

import io.raftkv.api.usage.LimitKind;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.EtcdConfig;
import io.raftkv.http.InFlightRequests;
import io.raftkv.http.RpcRequest;
import io.raftkv.http.access.ConnectionLimiter;
import io.raftkv.http.connection.EtcdCertificateMetrics;
import io.raftkv.http.connection.JettyTls;
import io.raftkv.http.etcd.AuthorityFilter;
import io.raftkv.http.etcd.EtcdPortHandler;
import io.raftkv.http.etcd.EtcdRoutes;
import io.raftkv.http.etcd.FrameRateLimiter;
import io.raftkv.limit.LimitLog;
import io.raftkv.metrics.Metrics;
import io.raftkv.node.NodeService;
import io.raftkv.node.RevisionServices;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.eclipse.jetty.alpn.server.ALPNServerConnectionFactory;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.http2.server.HTTP2CServerConnectionFactory;
import org.eclipse.jetty.http2.server.HTTP2ServerConnectionFactory;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.RateControl;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;

/** Adds the etcd port to the HTTP server. It serves HTTP/2, and HTTP/1.1 for everything but gRPC. */
final class EtcdPort {
    /** Clients queue further RPCs, so one connection cannot use up the node's limit on in-flight requests. */
    private static final int STREAMS_PER_CONNECTION = 512;
    /** Applies to a stream whose client sends no request body or reads no response. */
    private static final Duration STREAM_IDLE_TIMEOUT = Duration.ofSeconds(20);

    private static final int INPUT_BUFFER_BYTES = 32 << 10;

    private EtcdPort() {}

    /** Returns the limiter of the port's connections. They are counted separately, so they cannot lock out operators. */
    static ConnectionLimiter addTo(
            Server server,
            AgentConfig config,
            Optional<JettyTls> tls,
            EtcdRoutes routes,
            NodeService node,
            RevisionServices revisions,
            InFlightRequests inFlight,
            int socketsMax,
            LimitLog log,
            Metrics metrics)
            throws IOException {
        EtcdConfig etcd = config.etcd().orElseThrow();
        ServerConnector connector = JettySetup.connector(
                server, etcd.addr(), config, 1, factories(tls, config.tls().acceptsPlaintext()));

        server.addBean(new EtcdPortController(connector, routes, node, revisions));
        server.addBean(new NetworkConnectionLimit(socketsMax, connector));
        server.setHandler(new EtcdPortHandler(
                server.getHandler(), connector, node, etcd.clientCa().isPresent()));
        if (etcd.clientCa().isPresent()) {
            EtcdCertificateMetrics.register(metrics, tls.orElseThrow(), connector.getConnectedEndPoints());
        }
        // gRPC clients would reopen an idle connection, so connections are closed only when the port is nearly full.
        return new ConnectionLimiter(
                LimitKind.ETCD_CONNECTIONS, socketsMax, socketsMax, inFlight, connector.getConnectedEndPoints(), log);
    }

    private static ConnectionFactory[] factories(Optional<JettyTls> tls, boolean acceptsPlaintext) {
        HttpConnectionFactory http1 = new HttpConnectionFactory(configuration());
        ConnectionFactory plaintextHttp2 = forGrpc(new HTTP2CServerConnectionFactory(configuration()));
        if (tls.isEmpty()) {
            return new ConnectionFactory[] {http1, plaintextHttp2};
        }
        ConnectionFactory http2 = forGrpc(new HTTP2ServerConnectionFactory(configuration()));
        ALPNServerConnectionFactory alpn = new ALPNServerConnectionFactory("h2", "http/1.1");
        alpn.setDefaultProtocol(http1.getProtocol());
        SslConnectionFactory ssl = new SslConnectionFactory(tls.get().server(), alpn.getProtocol());
        ssl.setEnsureSecureRequestCustomizer(false);
        return acceptsPlaintext
                ? new ConnectionFactory[] {new DetectorConnectionFactory(ssl), http1, plaintextHttp2, alpn, http2}
                : new ConnectionFactory[] {ssl, alpn, http2, http1};
    }

    /**
     * Each protocol needs its own instance, because {@link #forGrpc} changes it. An HTTP/1.1 stream holds its input buffer
     * until it ends, so that buffer must stay small.
     */
    private static HttpConfiguration configuration() {
        HttpConfiguration configuration = new HttpConfiguration();
        configuration.setSendServerVersion(false);
        configuration.setSendDateHeader(false);
        // The cache would take 100 KiB for each HTTP/1.1 connection that sends a second request.
        configuration.setHeaderCacheSize(0);
        // An endpoint that ends in a slash gives such a path, and the handler explains that.
        configuration.setUriCompliance(
                UriCompliance.DEFAULT.with("etcd", UriCompliance.Violation.AMBIGUOUS_EMPTY_SEGMENT));
        return configuration;
    }

    private static ConnectionFactory forGrpc(HTTP2ServerConnectionFactory factory) {
        factory.setMaxConcurrentStreams(STREAMS_PER_CONNECTION);
        factory.setStreamIdleTimeout(STREAM_IDLE_TIMEOUT.toMillis());
        factory.setInitialStreamRecvWindow(RpcRequest.RECEIVE_WINDOW_BYTES);
        // Queued requests must not use up the connection's window, which Jetty refills only after half of it was read.
        factory.setInitialSessionRecvWindow(3 * STREAMS_PER_CONNECTION * RpcRequest.RECEIVE_WINDOW_BYTES);
        factory.setInputBufferSize(INPUT_BUFFER_BYTES);
        factory.setConnectProtocolEnabled(false);
        factory.addEventListener(new AuthorityFilter());
        factory.setRateControlFactory(new RateControl.Factory() {
            @Override
            public RateControl newRateControl(EndPoint endPoint) {
                return new FrameRateLimiter(endPoint, System::nanoTime);
            }
        });
        return factory;
    }
}
