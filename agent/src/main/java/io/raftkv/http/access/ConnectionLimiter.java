package io.raftkv.http.access;

import io.raftkv.api.usage.ClientUsage;
import io.raftkv.api.usage.LimitKind;
import io.raftkv.http.InFlightRequests;
import io.raftkv.http.ServerLimits;
import io.raftkv.http.connection.ClientSocket;
import io.raftkv.http.connection.RawTargetConnection;
import io.raftkv.limit.LimitLog;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalog;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the connections to one port by closing idle connections, starting with the client that has the most. New
 * connections are still accepted, so a client that leaks connections cannot lock out other clients.
 */
public final class ConnectionLimiter implements Connection.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimiter.class);

    /** A connection that was used more recently is likely to send a request just as it is closed. */
    private static final Duration IDLE_MIN = Duration.ofSeconds(2);

    private final LimitKind kind;
    private final LimitLog log;
    private final int max;
    private final int socketsMax;
    /** This many sockets are kept free for new connections, and as many again for connections without a watch. */
    private final int reserve;

    private final InFlightRequests inFlight;
    private final Collection<EndPoint> sockets;
    private final Set<RawTargetConnection> open = ConcurrentHashMap.newKeySet();
    private volatile TopClient topClient;

    private record TopClient(String address, int connections, long seenNanos) {}

    /**
     * @param max the number of connections without a watch above which idle connections are closed
     * @param socketsMax the number of sockets at which the connector stops accepting
     * @param sockets a live view of all sockets, including those that have not completed a TLS handshake
     */
    public ConnectionLimiter(
            LimitKind kind,
            int max,
            int socketsMax,
            InFlightRequests inFlight,
            Collection<EndPoint> sockets,
            LimitLog log) {
        this.kind = kind;
        this.log = log;
        this.max = max;
        this.socketsMax = socketsMax;
        this.reserve = Math.min(ServerLimits.RESERVED_FOR_CONTROL, socketsMax / 8);
        this.inFlight = inFlight;
        this.sockets = sockets;
    }

    /** Returns whether so few sockets are left that clients must not keep theirs between requests. */
    boolean isNearlyExhausted() {
        return sockets.size() > socketsMax - reserve;
    }

    private int countWithout(Set<ClientSocket> excluded) {
        return (int) sockets.stream()
                .filter(socket -> !excluded.contains(ClientSocket.of(socket)))
                .count();
    }

    /**
     * Closes excess connections. Members' connections stay open, because a write forwarded on a closing connection
     * would have an unknown outcome.
     */
    public void closeExcess() {
        int watchingMax = socketsMax - 2 * reserve;
        if (sockets.size() <= Math.min(max, watchingMax)) {
            return;
        }
        Map<Boolean, List<ClientSocket>> byWatch = sockets.stream()
                .map(ClientSocket::of)
                .collect(Collectors.partitioningBy(inFlight.parkedSockets()::contains));
        List<ClientSocket> watching = byWatch.get(true);
        // Closing the newest connections has the same effect as refusing them.
        closeAbove(watchingMax, watching, socket -> -socket.getCreatedTimeStamp(), socket -> true);
        int othersMax = Math.min(max, socketsMax - reserve - Math.min(watching.size(), watchingMax));
        closeAbove(othersMax, byWatch.get(false), socket -> -socket.getIdleFor(), ConnectionLimiter::isIdle);
    }

    /**
     * Selects the excess from the clients with the most connections. To spare the smaller clients, a selected connection
     * that cannot be closed yet is not replaced by another, unless it is serving a request and the port is nearly full.
     *
     * @param rank orders each client's connections, lowest first
     */
    private void closeAbove(
            int limit, List<ClientSocket> all, ToLongFunction<ClientSocket> rank, Predicate<ClientSocket> canClose) {
        List<ClientSocket> candidates =
                all.stream().filter(socket -> !socket.isMember()).toList();
        if (all.size() <= limit || candidates.isEmpty()) {
            return;
        }
        List<ClientSocket> topAddress =
                largestFirst(candidates, ClientSocket::address).get(0);
        report(topAddress.get(0).address(), topAddress.size());
        List<List<ClientSocket>> clients = largestFirst(candidates, ClientSocket::owner);
        ClientUsage top = clients.get(0).get(0).owner().using(clients.get(0).size());
        Set<ClientSocket> active = inFlight.activeSockets();
        boolean urgent = isNearlyExhausted();
        clients.stream()
                // A rank may change at any time, so it is read only once.
                .flatMap(own -> own.stream()
                        .map(socket -> Map.entry(rank.applyAsLong(socket), socket))
                        .sorted(Map.Entry.comparingByKey()))
                .map(Map.Entry::getValue)
                .filter(socket -> !urgent || !active.contains(socket))
                .limit(all.size() - limit)
                .filter(socket -> !active.contains(socket))
                .forEach(socket -> socket.execute(() -> {
                    if (canClose.test(socket)) {
                        log.recordRejection(kind, limit, () -> top);
                        socket.close();
                    }
                }));
    }

    private static List<List<ClientSocket>> largestFirst(List<ClientSocket> sockets, Function<ClientSocket, ?> key) {
        return sockets.stream().collect(Collectors.groupingBy(key)).values().stream()
                .sorted(Comparator.comparingInt(group -> -group.size()))
                .toList();
    }

    private static boolean isIdle(ClientSocket socket) {
        return socket.getIdleFor() >= IDLE_MIN.toMillis();
    }

    private void report(String address, int connections) {
        if (recentTopClient().isEmpty()) {
            LOG.warn(
                    "too many connections, closing idle ones limit={} max={} top_address={} top_connections={}",
                    kind.label(),
                    max,
                    address,
                    connections);
        }
        topClient = new TopClient(address, connections, System.nanoTime());
    }

    private Map<String, Double> recentTopClient() {
        TopClient top = topClient;
        return top == null || System.nanoTime() - top.seenNanos() > LimitLog.RETENTION.toNanos()
                ? Map.of()
                : Map.of(top.address(), (double) top.connections());
    }

    public void register(Metrics metrics) {
        metrics.gauge(MetricsCatalog.HTTP_CONNECTIONS, () -> countWithout(inFlight.parkedSockets()));
        metrics.gauge(MetricsCatalog.HTTP_CONNECTIONS_MAX, () -> max);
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
