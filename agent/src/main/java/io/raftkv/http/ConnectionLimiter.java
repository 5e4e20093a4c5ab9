package io.raftkv.http;

import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalog;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces {@code limits.max_connections} by closing idle connections, starting with the address that has the most. New
 * connections are still accepted, so a client that leaks connections cannot lock out other clients.
 */
public final class ConnectionLimiter implements Connection.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimiter.class);

    /** A connection that was used more recently is likely to send a request just as it is closed. */
    private static final Duration IDLE_MIN = Duration.ofSeconds(2);

    private static final Duration REPORTED_FOR = Duration.ofMinutes(5);
    public static final int RESERVED_FOR_OPERATIONS = 256;

    private final int max;
    private final int socketsMax;
    private final InFlightRequests inFlight;
    private final Collection<EndPoint> sockets;
    private final Set<RawTargetConnection> open = ConcurrentHashMap.newKeySet();
    private volatile TopClient topClient;

    private record TopClient(String address, int connections, long seenNanos) {}

    /**
     * @param socketsMax the number of sockets at which the connector stops accepting
     * @param sockets a live view of all sockets, including those that have not completed a TLS handshake
     */
    public ConnectionLimiter(int max, int socketsMax, InFlightRequests inFlight, Collection<EndPoint> sockets) {
        this.max = max;
        this.socketsMax = socketsMax;
        this.inFlight = inFlight;
        this.sockets = sockets;
    }

    int max() {
        return max;
    }

    /** Returns whether so few sockets are left that clients must not keep theirs between requests. */
    boolean isNearlyExhausted() {
        return socketsAboveReserve() > 0;
    }

    private int socketsAboveReserve() {
        return sockets.size() - socketsMax + Math.min(RESERVED_FOR_OPERATIONS, socketsMax / 8);
    }

    private int count() {
        return Math.max(0, sockets.size() - inFlight.parked());
    }

    /**
     * Closes excess idle connections. Members' connections stay open, because a write forwarded on a closing connection
     * would have an unknown outcome.
     */
    public void closeIdle() {
        int excess = Math.max(count() - max, socketsAboveReserve());
        if (excess <= 0) {
            return;
        }
        List<Map.Entry<String, List<ClientSocket>>> clients = sockets.stream()
                .map(ClientSocket::of)
                .filter(socket -> !socket.isMember())
                .collect(Collectors.groupingBy(ConnectionLimiter::address))
                .entrySet()
                .stream()
                .sorted(Comparator.comparingInt(client -> -client.getValue().size()))
                .toList();
        if (clients.isEmpty()) {
            return;
        }
        report(clients.get(0).getKey(), clients.get(0).getValue().size());
        Set<ClientSocket> busy = inFlight.busySockets();
        // The top addresses are charged for the excess even if they are not idle yet, which spares the small clients.
        for (var client : clients) {
            client.getValue().stream()
                    .filter(socket -> !busy.contains(socket) && isIdle(socket))
                    .limit(Math.max(0, excess))
                    .forEach(ConnectionLimiter::closeIfStillIdle);
            excess -= (int) client.getValue().stream()
                    .filter(socket -> !busy.contains(socket))
                    .count();
        }
    }

    private static void closeIfStillIdle(ClientSocket socket) {
        socket.execute(() -> {
            if (isIdle(socket)) {
                socket.close();
            }
        });
    }

    private static boolean isIdle(ClientSocket socket) {
        return socket.getIdleFor() >= IDLE_MIN.toMillis();
    }

    private static String address(ClientSocket socket) {
        return socket.getChannel().socket().getInetAddress().getHostAddress();
    }

    private void report(String address, int connections) {
        if (recentTopClient().isEmpty()) {
            LOG.warn(
                    "too many connections, closing idle ones limits.max_connections={} top_address={} top_connections={}",
                    max,
                    address,
                    connections);
        }
        topClient = new TopClient(address, connections, System.nanoTime());
    }

    private Map<String, Double> recentTopClient() {
        TopClient top = topClient;
        return top == null || System.nanoTime() - top.seenNanos() > REPORTED_FOR.toNanos()
                ? Map.of()
                : Map.of(top.address(), (double) top.connections());
    }

    public void register(Metrics metrics) {
        metrics.gauge(MetricsCatalog.HTTP_CONNECTIONS, this::count);
        metrics.gauge(MetricsCatalog.HTTP_CONNECTIONS_MAX, this::max);
        metrics.perPeer(MetricsCatalog.HTTP_TOP_CLIENT, this::recentTopClient);
    }

    /** Closes connections that take too long to send their headers. A client that sends a byte at a time is never idle. */
    public void closeStuck(Duration limit) {
        long now = System.nanoTime();
        for (RawTargetConnection connection : open) {
            if (connection.isInHeadersLongerThan(limit, now)) {
                connection.getEndPoint().close();
            }
        }
    }

    @Override
    public void onOpened(Connection connection) {
        if (connection instanceof RawTargetConnection http) {
            open.add(http);
        }
    }

    @Override
    public void onClosed(Connection connection) {
        if (connection instanceof RawTargetConnection http) {
            open.remove(http);
        }
    }
}
