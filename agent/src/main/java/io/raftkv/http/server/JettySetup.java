package io.raftkv.http.server;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.sun.management.UnixOperatingSystemMXBean;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ListenAddress;
import io.raftkv.config.WatchConfig;
import io.raftkv.http.PlaintextRejectorFactory;
import io.raftkv.http.ServerLimits;
import io.raftkv.http.connection.ClientSocket;
import io.raftkv.http.connection.JettyTls;
import io.raftkv.http.connection.RawTargetConnectionFactory;
import java.lang.management.ManagementFactory;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** Configures Jetty's threads, buffers and limits for this server. */
public final class JettySetup {
    private static final int THREADS_MAX = 32;
    private static final int SELECTORS_MAX = 8;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final int OTHER_HEADER_BYTES = 16 * 1024;
    private static final int FORWARDING_HEADER_BYTES = 1024;
    private static final int PERCENT_ENCODED_BYTES_MAX = 3;

    private static final int STREAMS_DEFAULT = 10_000;
    /** Four times the heap that a TLS watcher uses. */
    private static final long HEAP_BYTES_PER_STREAM = 48 << 10;

    /** Three times the heap that an HTTP/2 connection uses with TLS and one watch. */
    private static final long HEAP_BYTES_PER_ETCD_SOCKET = 80 << 10;

    private JettySetup() {}

    public static QueuedThreadPool threadPool() {
        QueuedThreadPool pool = new QueuedThreadPool(THREADS_MAX, 4);
        pool.setName("http");
        pool.setDaemon(true);
        return pool;
    }

    /**
     * Returns the largest body that this node accepts. The heap holds several copies of a value until it has reached
     * every member.
     *
     * @param configured {@code limits.max_request_size}
     */
    public static long bodyBytesMax(long configured, long heapBytes) {
        return Math.min(configured, heapBytes / 16);
    }

    /**
     * Returns the maximum number of watches and waiting requests. The default leaves most of the heap and half of the
     * file descriptors for other uses, because a node that cannot open a data file must stop.
     */
    static int streamsMax(WatchConfig watch, long heapBytes) {
        return watch.maxStreams().orElse((int)
                Math.min(STREAMS_DEFAULT, Math.min(heapBytes / HEAP_BYTES_PER_STREAM, openFilesMax() / 2)));
    }

    /**
     * Returns the hard limit on the HTTP port's sockets. It leaves a quarter of the file descriptors for storage and
     * Raft, and together with the etcd port an eighth.
     */
    static int socketsMax(int connectionsMax, int streamsMax, int etcdSocketsMax) {
        long files = Math.min(openFilesMax() / 4 * 3, openFilesMax() / 8 * 7 - etcdSocketsMax);
        return Ints.saturatedCast(
                Math.min(clientSockets(connectionsMax, streamsMax) + ServerLimits.RESERVED_FOR_MEMBERS, files));
    }

    /** Returns the hard limit on the etcd port's sockets. It leaves the HTTP port enough for the default number of watches. */
    static int etcdSocketsMax(int connectionsMax, int streamsMax, long heapBytes) {
        long affordable = Math.max(clientSockets(connectionsMax, 0), heapBytes / HEAP_BYTES_PER_ETCD_SOCKET);
        return Ints.saturatedCast(
                Longs.min(clientSockets(connectionsMax, streamsMax), affordable, openFilesMax() / 16 * 5));
    }

    private static long clientSockets(int connectionsMax, int streamsMax) {
        long limits = (long) connectionsMax + streamsMax;
        return limits + ServerLimits.reserveAbove(limits) + 2L * ServerLimits.RESERVED_FOR_CONTROL;
    }

    private static long openFilesMax() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }

    /** @param acceptors the number of acceptor threads; if 0, the selector threads accept connections */
    public static ServerConnector connector(Server server, AgentConfig config, Optional<JettyTls> tls, int acceptors) {
        server.setStopTimeout(STOP_TIMEOUT.toMillis());
        RawTargetConnectionFactory http =
                new RawTargetConnectionFactory(configuration(config.limits().maxKeySizeBytes()));
        ConnectionFactory[] factories = tls.isEmpty()
                ? new ConnectionFactory[] {http}
                : withTls(tls.get(), config.tls().acceptsPlaintext(), http);
        return connector(server, config.server().httpAddr(), config, acceptors, factories);
    }

    static ServerConnector connector(
            Server server, ListenAddress address, AgentConfig config, int acceptors, ConnectionFactory[] factories) {
        ServerConnector connector = new ServerConnector(server, acceptors, selectors(), factories) {
            @Override
            protected SocketChannelEndPoint newEndPoint(
                    SocketChannel channel, ManagedSelector selector, SelectionKey key) {
                ClientSocket socket = new ClientSocket(channel, selector, key, getScheduler());
                socket.setIdleTimeout(getIdleTimeout());
                return socket;
            }
        };

        connector.setHost(address.host().isEmpty() ? null : address.host());
        connector.setPort(address.port());
        connector.setIdleTimeout(config.server().idleTimeout().toMillis());
        connector.setAcceptQueueSize(1024);
        return connector;
    }

    /**
     * Detects TLS from a connection's first bytes. Plaintext connections go to the factory that follows the detector.
     */
    private static ConnectionFactory[] withTls(JettyTls tls, boolean acceptsPlaintext, ConnectionFactory http) {
        ConnectionFactory detector =
                new DetectorConnectionFactory(new SslConnectionFactory(tls.server(), http.getProtocol()));
        return acceptsPlaintext
                ? new ConnectionFactory[] {detector, http}
                : new ConnectionFactory[] {detector, new PlaintextRejectorFactory(), http};
    }

    /** Returns the number of selector threads, which read requests and write responses. */
    private static int selectors() {
        return Math.min(SELECTORS_MAX, Runtime.getRuntime().availableProcessors());
    }

    /**
     * Returns the maximum size of the request line and headers: the longest key, fully percent-encoded, plus an
     * allowance for the rest.
     */
    private static int headBytesMax(int keyBytesMax) {
        return OTHER_HEADER_BYTES + PERCENT_ENCODED_BYTES_MAX * keyBytesMax;
    }

    /**
     * Returns the maximum size of the request line and headers after forwarding, which re-encodes the key and adds
     * headers.
     */
    static int forwardedHeadBytesMax(int keyBytesMax) {
        return headBytesMax(keyBytesMax) + PERCENT_ENCODED_BYTES_MAX * keyBytesMax + FORWARDING_HEADER_BYTES;
    }

    private static HttpConfiguration configuration(int keyBytesMax) {
        HttpConfiguration configuration = new HttpConfiguration();
        configuration.setSendServerVersion(false);
        configuration.setSendXPoweredBy(false);
        configuration.setHttpCompliance(HttpCompliance.RFC9110);
        configuration.setRequestHeaderSize(headBytesMax(keyBytesMax));
        // Headers and value go out in one gathering write, so copying them into one buffer gains nothing.
        configuration.setOutputAggregationSize(0);
        return configuration;
    }
}
