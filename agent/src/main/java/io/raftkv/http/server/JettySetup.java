package io.raftkv.http.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ListenAddress;
import io.raftkv.config.WatchConfig;
import io.raftkv.http.AdmissionControl;
import io.raftkv.http.BodyBudget;
import io.raftkv.http.ClientSocket;
import io.raftkv.http.JettyTls;
import io.raftkv.http.PlaintextRejectorFactory;
import io.raftkv.http.RawTargetConnectionFactory;
import io.raftkv.http.endpoint.ListEndpoint;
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

/** How Jetty is set up for this server: its threads, buffers and limits. */
public final class JettySetup {
    private static final int THREADS_MAX = 32;
    private static final int SELECTORS_MAX = 8;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final int OTHER_HEADER_BYTES = 16 * 1024;
    private static final int FORWARDING_HEADER_BYTES = 1024;
    private static final int PERCENT_ENCODED_BYTES_MAX = 3;
    private static final long BODY_BYTES_MIN = 64L << 20;
    private static final int STREAMS_DEFAULT = 10_000;
    /** Four times what a watcher with TLS takes. */
    private static final long HEAP_BYTES_PER_STREAM = 48 << 10;

    private JettySetup() {}

    public static QueuedThreadPool threadPool() {
        QueuedThreadPool pool = new QueuedThreadPool(THREADS_MAX, 4);
        pool.setName("http");
        pool.setDaemon(true);
        return pool;
    }

    /**
     * The largest body that this node takes. Until a value has reached every member, the heap holds several copies of it.
     *
     * @param configured {@code limits.max_request_size}
     */
    public static long bodyBytesMax(long configured, long heapBytes) {
        return Math.min(configured, heapBytes / 16);
    }

    /** For all bodies together; less where single ones may be large, because of their copies. */
    static BodyBudget bodyBudget(long bodyBytesMax, long heapBytes) {
        return new BodyBudget(Math.min(Math.max(BODY_BYTES_MIN, heapBytes / 8), heapBytes / 4 - 2 * bodyBytesMax));
    }

    /** The same for answers that clients are slow to read. The largest of these is a page of a listing. */
    static BodyBudget responseBudget(long requestBytesMax) {
        long share = Runtime.getRuntime().maxMemory() / 8;
        return new BodyBudget(Math.max(share, 4 * Math.max(requestBytesMax, ListEndpoint.PAGE_BYTES_MAX)));
    }

    /**
     * How many watches and waiting requests this node takes. Unless that is set, they leave most of the heap and half of the
     * open files to the others: a node that cannot open a file of its data has to stop.
     */
    static int streamsMax(WatchConfig watch, long heapBytes) {
        return watch.maxStreams().orElse((int)
                Math.min(STREAMS_DEFAULT, Math.min(heapBytes / HEAP_BYTES_PER_STREAM, openFilesMax() / 2)));
    }

    /** Returns the hard limit on HTTP sockets. It leaves a quarter of the file descriptors for storage and Raft. */
    static int socketsMax(int connectionsMax, int streamsMax) {
        long desired = (long) connectionsMax
                + streamsMax
                + AdmissionControl.RESERVED_FOR_MEMBERS
                + AdmissionControl.RESERVED_FOR_OPERATIONS;
        return (int) Math.min(Math.min(desired, Integer.MAX_VALUE), openFilesMax() / 4 * 3);
    }

    private static long openFilesMax() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }

    /** @param acceptors threads that wait for connections; with none, those that read take them too */
    public static ServerConnector connector(Server server, AgentConfig config, Optional<JettyTls> tls, int acceptors) {
        server.setStopTimeout(STOP_TIMEOUT.toMillis());
        RawTargetConnectionFactory http =
                new RawTargetConnectionFactory(configuration(config.limits().maxKeySizeBytes()));
        ConnectionFactory[] factories = tls.isEmpty()
                ? new ConnectionFactory[] {http}
                : withTls(tls.get(), config.tls().acceptsPlaintext(), http);
        ServerConnector connector = new ServerConnector(server, acceptors, selectors(), factories) {
            @Override
            protected SocketChannelEndPoint newEndPoint(
                    SocketChannel channel, ManagedSelector selector, SelectionKey key) {
                ClientSocket socket = new ClientSocket(channel, selector, key, getScheduler());
                socket.setIdleTimeout(getIdleTimeout());
                return socket;
            }
        };
        ListenAddress address = config.server().httpAddr();
        connector.setHost(address.host().isEmpty() ? null : address.host());
        connector.setPort(address.port());
        connector.setIdleTimeout(config.server().idleTimeout().toMillis());
        connector.setAcceptQueueSize(1024);
        return connector;
    }

    /** The first bytes of a connection tell whether it is TLS. If not, it goes to the factory after the detector. */
    private static ConnectionFactory[] withTls(JettyTls tls, boolean acceptsPlaintext, ConnectionFactory http) {
        ConnectionFactory detector =
                new DetectorConnectionFactory(new SslConnectionFactory(tls.server(), http.getProtocol()));
        return acceptsPlaintext
                ? new ConnectionFactory[] {detector, http}
                : new ConnectionFactory[] {detector, new PlaintextRejectorFactory(), http};
    }

    /** Threads that read requests and write answers. */
    private static int selectors() {
        return Math.min(SELECTORS_MAX, Runtime.getRuntime().availableProcessors());
    }

    /** The longest accepted request line with its headers: the longest key in its longest encoding, and some more. */
    private static int headBytesMax(int keyBytesMax) {
        return OTHER_HEADER_BYTES + PERCENT_ENCODED_BYTES_MAX * keyBytesMax;
    }

    /** The same after forwarding, which encodes the key again and adds headers. */
    static int forwardedHeadBytesMax(int keyBytesMax) {
        return headBytesMax(keyBytesMax) + PERCENT_ENCODED_BYTES_MAX * keyBytesMax + FORWARDING_HEADER_BYTES;
    }

    private static HttpConfiguration configuration(int keyBytesMax) {
        HttpConfiguration configuration = new HttpConfiguration();
        configuration.setSendServerVersion(false);
        configuration.setSendXPoweredBy(false);
        configuration.setHttpCompliance(HttpCompliance.RFC9110);
        configuration.setRequestHeaderSize(headBytesMax(keyBytesMax));
        // Copying a value into one buffer with its header is never worth it: both go out in one gathering write.
        configuration.setOutputAggregationSize(0);
        return configuration;
    }
}
