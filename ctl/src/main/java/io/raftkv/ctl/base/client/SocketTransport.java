package io.raftkv.ctl.base.client;

import io.raftkv.util.HostAddresses;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A thread-safe pool of HTTP connections that never retries a request. The JDK's {@code java.net.http} adds
 * about half a second to process startup, and {@code HttpURLConnection} retries failed requests.
 */
final class SocketTransport implements Closeable {
    private static final Duration SLOW_ROUND_TRIP = Duration.ofMillis(100);

    /** One round trip for TCP, up to two for TLS, and one for the request. */
    private static final int ROUND_TRIPS_PER_REQUEST = 4;

    private final TlsConnector tls;
    /** Keyed by URL, because bootstrapping a record's generated {@code hashCode} takes longer than a request. */
    private final Map<String, Deque<HttpConnection>> idle = new HashMap<>();

    private final Map<String, HostAddresses> addressesByHost = new HashMap<>();
    private long fastestResponseNanos = Long.MAX_VALUE;
    private volatile Set<String> deprioritized = Set.of();
    private volatile boolean failingFast;
    private boolean closed;

    SocketTransport(TlsConnector tls) {
        this.tls = tls;
    }

    /**
     * Sends a request and reads the whole response.
     *
     * @param timeout the total time for connecting, sending and receiving
     * @throws TransportException if there is no response; it indicates whether the request may have taken effect
     */
    HttpReply send(Endpoint endpoint, HttpCall call, Duration timeout) throws TransportException {
        Deadline deadline = Deadline.in(timeout);
        return sendAndRelease(acquire(endpoint, deadline), endpoint, call, deadline);
    }

    /**
     * Sends a request only after the server has identified itself on the same connection. A proxy that closes every
     * connection after one response is identified on the previous connection.
     *
     * @param check receives the connection's latest response, or that to {@link HttpCall#PROBE}, and throws to refuse
     */
    HttpReply sendIfIdentified(Endpoint endpoint, HttpCall call, Duration timeout, Consumer<HttpReply> check)
            throws TransportException {
        Deadline deadline = Deadline.in(timeout);
        HttpConnection connection = acquire(endpoint, deadline);
        try {
            Optional<HttpReply> identity = connection.identity();
            check.accept(identity.isPresent() ? identity.get() : roundTrip(connection, HttpCall.PROBE, deadline));
        } catch (TransportException e) {
            throw e.withoutEffect();
        } catch (RuntimeException refused) {
            connection.close();
            throw refused;
        }
        if (!connection.isReusable()) {
            connection.close();
            connection = connect(endpoint, deadline);
        }
        return sendAndRelease(connection, endpoint, call, deadline);
    }

    /**
     * Sends a request and streams the response body, which may be large.
     *
     * @param timeout the time allowed until the body starts
     * @param stallTimeout the timeout for each read of the body
     */
    StreamedReply stream(Endpoint endpoint, HttpCall call, Duration timeout, Duration stallTimeout)
            throws TransportException {
        Deadline deadline = Deadline.in(timeout);
        return connect(endpoint, deadline).stream(call, deadline, stallTimeout);
    }

    private HttpReply sendAndRelease(HttpConnection connection, Endpoint endpoint, HttpCall call, Deadline deadline)
            throws TransportException {
        HttpReply reply = roundTrip(connection, call, deadline);
        release(endpoint, connection);
        return reply;
    }

    private HttpReply roundTrip(HttpConnection connection, HttpCall call, Deadline deadline) throws TransportException {
        long sentNanos = System.nanoTime();
        HttpReply reply = connection.send(call, deadline);
        recordResponseTime(System.nanoTime() - sentNanos);
        return reply;
    }

    private synchronized void recordResponseTime(long nanos) {
        fastestResponseNanos = Math.min(fastestResponseNanos, nanos);
    }

    /**
     * Returns the time that a slow link adds to a request on a new connection, estimated from the fastest response.
     * Returns zero on a fast link and before the first response.
     */
    synchronized Duration latencyAllowance() {
        boolean slow = fastestResponseNanos != Long.MAX_VALUE && fastestResponseNanos >= SLOW_ROUND_TRIP.toNanos();
        return slow ? Duration.ofNanos(fastestResponseNanos * ROUND_TRIPS_PER_REQUEST) : Duration.ZERO;
    }

    void deprioritize(Set<String> endpointUrls) {
        deprioritized = Set.copyOf(endpointUrls);
    }

    boolean isDeprioritized(Endpoint endpoint) {
        return deprioritized.contains(endpoint.toString());
    }

    void failFast(boolean enabled) {
        failingFast = enabled;
    }

    boolean isFailingFast() {
        return failingFast;
    }

    private HttpConnection acquire(Endpoint endpoint, Deadline deadline) throws TransportException {
        HttpConnection idleConnection = takeIdle(endpoint);
        return idleConnection != null ? idleConnection : connect(endpoint, deadline);
    }

    private HttpConnection connect(Endpoint endpoint, Deadline deadline) throws TransportException {
        try {
            HttpConnection connection = HttpConnection.open(endpoint, tls, deadline);
            addressesOf(endpoint).add(connection.address());
            return connection;
        } catch (IOException e) {
            throw TransportException.whileConnecting(endpoint, e);
        }
    }

    private synchronized HostAddresses addressesOf(Endpoint endpoint) {
        return addressesByHost.computeIfAbsent(endpoint.socketHost(), HostAddresses::new);
    }

    synchronized boolean hasIdleConnection(Endpoint endpoint) {
        return !idleTo(endpoint).isEmpty();
    }

    private synchronized HttpConnection takeIdle(Endpoint endpoint) {
        Deque<HttpConnection> connections = idleTo(endpoint);
        while (!connections.isEmpty()) {
            HttpConnection connection = connections.pop();
            if (addressesOf(endpoint).isCurrent(connection.address()) && !connection.isStale()) {
                return connection;
            }
            connection.close();
        }
        return null;
    }

    private synchronized void release(Endpoint endpoint, HttpConnection connection) {
        if (closed || !connection.isReusable()) {
            connection.close();
            return;
        }
        idleTo(endpoint).push(connection);
    }

    private Deque<HttpConnection> idleTo(Endpoint endpoint) {
        return idle.computeIfAbsent(endpoint.toString(), unused -> new ArrayDeque<>());
    }

    @Override
    public synchronized void close() {
        closed = true;
        idle.values().forEach(connections -> connections.forEach(HttpConnection::close));
        idle.clear();
    }
}
