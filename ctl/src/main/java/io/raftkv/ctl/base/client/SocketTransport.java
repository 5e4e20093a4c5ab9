package io.raftkv.ctl.base.client;

import io.raftkv.api.RequestEffect;
import io.raftkv.util.HostAddresses;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.SocketFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * A thread-safe HTTP/1.1 transport over sockets that never retries a request. The JDK's {@code java.net.http} adds
 * about half a second to process startup, and {@code HttpURLConnection} retries failed requests.
 */
final class SocketTransport implements Closeable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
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

    /**
     * Creates a transport.
     *
     * @param tls initialized on the first use of an {@code https} endpoint
     */
    SocketTransport(TlsSockets tls) {
        this(tls::handshake);
    }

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
        HttpConnection connection = acquire(endpoint, deadline);
        HttpReply reply = roundTrip(connection, endpoint, call, deadline);
        release(endpoint, connection);
        return reply;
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
            check.accept(
                    connection.identity != null
                            ? connection.identity
                            : roundTrip(connection, endpoint, HttpCall.PROBE, deadline));
        } catch (TlsHandshakeException e) {
            throw e;
        } catch (TransportException e) {
            throw new TransportException(RequestEffect.NONE, e.isTimeout(), e.getMessage(), e.getCause());
        } catch (RuntimeException refused) {
            connection.close();
            throw refused;
        }
        if (!connection.isReusable()) {
            connection.close();
            connection = connect(endpoint, deadline);
        }
        HttpReply reply = roundTrip(connection, endpoint, call, deadline);
        release(endpoint, connection);
        return reply;
    }

    private HttpConnection acquire(Endpoint endpoint, Deadline deadline) throws TransportException {
        HttpConnection idleConnection = takeIdle(endpoint);
        return idleConnection != null ? idleConnection : connect(endpoint, deadline);
    }

    private HttpReply roundTrip(HttpConnection connection, Endpoint endpoint, HttpCall call, Deadline deadline)
            throws TransportException {
        try {
            long sentNanos = System.nanoTime();
            HttpReply reply = exchange(connection, endpoint, call, deadline);
            recordResponseTime(System.nanoTime() - sentNanos);
            connection.identity = reply.clusterTag().isPresent() ? reply.withoutBody() : null;
            return reply;
        } catch (IOException e) {
            connection.close();
            throw failure(endpoint, e);
        }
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
        HttpConnection connection = connect(endpoint, deadline);
        try {
            connection.write(endpoint, call, deadline);
            return connection.stream(deadline, stallTimeout);
        } catch (IOException e) {
            connection.close();
            throw failure(endpoint, e);
        }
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

    /** Translates a failure on an established connection. */
    private static TransportException failure(Endpoint endpoint, IOException e) {
        if (e instanceof SSLHandshakeException refused) {
            return new TlsHandshakeException(endpoint, refused);
        }
        boolean timedOut = e instanceof SocketTimeoutException;
        String message = timedOut
                ? endpoint + " did not respond in time"
                : "connection to " + endpoint + " lost: " + e.getMessage();
        return new TransportException(RequestEffect.UNKNOWN, timedOut, message, e);
    }

    /**
     * Reads the response even if the write fails, because an agent may reject a request before it has read the whole
     * body.
     */
    private static HttpReply exchange(HttpConnection connection, Endpoint endpoint, HttpCall call, Deadline deadline)
            throws IOException {
        try {
            connection.write(endpoint, call, deadline);
        } catch (SocketTimeoutException unread) {
            throw unread;
        } catch (IOException writeError) {
            try {
                return connection.read(call, deadline);
            } catch (IOException readError) {
                writeError.addSuppressed(readError);
                throw writeError;
            }
        }
        return connection.read(call, deadline);
    }

    private HttpConnection connect(Endpoint endpoint, Deadline deadline) throws TransportException {
        try {
            return open(endpoint, deadline);
        } catch (HandshakeTimeoutException e) {
            throw e;
        } catch (UnknownHostException e) {
            throw new TransportException(RequestEffect.NONE, false, endpoint + ": unknown host " + endpoint.host(), e);
        } catch (SocketTimeoutException e) {
            throw new TransportException(
                    RequestEffect.NONE, true, endpoint + " is unreachable: the connection timed out", e);
        } catch (SSLException e) {
            throw new TlsHandshakeException(endpoint, e);
        } catch (IOException e) {
            throw new TransportException(RequestEffect.NONE, false, endpoint + " is unreachable: " + e.getMessage(), e);
        }
    }

    private HttpConnection open(Endpoint endpoint, Deadline deadline) throws IOException {
        IOException last = null;
        for (InetAddress address : InetAddress.getAllByName(endpoint.socketHost())) {
            Socket socket = SocketFactory.getDefault().createSocket();
            try {
                socket.setTcpNoDelay(true);
                int millis = (int) Math.min(CONNECT_TIMEOUT.toMillis(), deadline.remainingMillis());
                socket.connect(new InetSocketAddress(address, endpoint.port()), millis);
                addressesOf(endpoint).add(address);
                socket.setSoTimeout(deadline.remainingMillis());
                return new HttpConnection(
                        socket,
                        endpoint.secure() ? tls.handshake(socket, endpoint.socketHost(), endpoint.port()) : socket);
            } catch (IOException e) {
                boolean connected = socket.isConnected();
                socket.close();
                last = connected && e instanceof SocketTimeoutException timeout
                        ? new HandshakeTimeoutException(endpoint, timeout)
                        : e;
            }
        }
        throw last;
    }

    private synchronized HostAddresses addressesOf(Endpoint endpoint) {
        return addressesByHost.computeIfAbsent(endpoint.socketHost(), HostAddresses::new);
    }

    synchronized boolean hasIdleConnection(Endpoint endpoint) {
        Deque<HttpConnection> connections = idle.get(endpoint.toString());
        return connections != null && !connections.isEmpty();
    }

    private synchronized HttpConnection takeIdle(Endpoint endpoint) {
        Deque<HttpConnection> connections = idle.get(endpoint.toString());
        while (connections != null && !connections.isEmpty()) {
            HttpConnection connection = connections.pop();
            if (addressesOf(endpoint).isCurrent(connection.rawSocket.getInetAddress()) && !connection.isStale()) {
                return connection;
            }
            connection.close();
        }
        return null;
    }

    private synchronized void release(Endpoint endpoint, HttpConnection connection) {
        Deque<HttpConnection> connections = idle.computeIfAbsent(endpoint.toString(), unused -> new ArrayDeque<>());
        if (closed || !connection.isReusable()) {
            connection.close();
            return;
        }
        connections.push(connection);
    }

    @Override
    public synchronized void close() {
        closed = true;
        idle.values().forEach(connections -> connections.forEach(HttpConnection::close));
        idle.clear();
    }

    /** One HTTP/1.1 connection, used by one request at a time. */
    static final class HttpConnection implements Closeable {
        private static final int STALE_CHECK_AFTER_MILLIS = 200;
        /** This many bytes fit in the smallest send buffer, even if the peer does not read. */
        private static final int BUFFERED_BYTES = 2048;

        private final Socket rawSocket;
        private final Socket socket;
        private final HttpReader reader;
        private long lastUsedNanos = System.nanoTime();
        private long writtenBytes;
        /** The head of the latest response if it named a cluster, and otherwise {@code null}. */
        private HttpReply identity;

        /**
         * Creates a connection.
         *
         * @param socket either {@code rawSocket} itself or a TLS socket layered on it
         */
        HttpConnection(Socket rawSocket, Socket socket) throws IOException {
            this.rawSocket = rawSocket;
            this.socket = socket;
            this.reader = new HttpReader(socket.getInputStream());
        }

        /**
         * Writes a request.
         *
         * @throws SocketTimeoutException if the peer does not accept all of it before the deadline
         */
        void write(Endpoint endpoint, HttpCall call, Deadline deadline) throws IOException {
            StringBuilder head = new StringBuilder(256);
            head.append(call.method()).append(' ').append(call.target()).append(" HTTP/1.1\r\n");
            head.append("Host: ").append(endpoint.authority()).append("\r\n");
            head.append("User-Agent: " + UserAgent.VALUE + "\r\n");
            for (Map.Entry<String, String> header : call.headers().entrySet()) {
                head.append(header.getKey())
                        .append(": ")
                        .append(header.getValue())
                        .append("\r\n");
            }
            if (call.body().length > 0 || !call.isRead()) {
                head.append("Content-Length: ").append(call.body().length).append("\r\n");
            }
            head.append("\r\n");
            // Use a single write, because two would be slowed by Nagle's algorithm and delayed ACKs.
            ByteArrayOutputStream message = new ByteArrayOutputStream(head.length() + call.body().length);
            message.writeBytes(head.toString().getBytes(StandardCharsets.ISO_8859_1));
            message.writeBytes(call.body());
            writtenBytes += message.size();
            if (writtenBytes <= BUFFERED_BYTES) {
                send(message); // the common case, which avoids starting a timer thread
            } else {
                sendWithDeadline(message, deadline);
            }
        }

        private void send(ByteArrayOutputStream message) throws IOException {
            OutputStream out = socket.getOutputStream();
            message.writeTo(out);
            out.flush();
        }

        /**
         * Writes under a timer. Socket timeouts do not apply to writes, so a peer that stops reading could block the
         * write forever.
         */
        private void sendWithDeadline(ByteArrayOutputStream message, Deadline deadline) throws IOException {
            CompletableFuture<Void> written = new CompletableFuture<>();
            CompletableFuture<Void> unused = written.orTimeout(deadline.remainingMillis(), TimeUnit.MILLISECONDS)
                    .whenComplete((done, timedOut) -> abortIf(timedOut != null));
            try {
                send(message);
            } catch (IOException e) {
                if (!written.complete(null)) {
                    throw writeTimeout(e);
                }
                throw e;
            }
            if (!written.complete(null)) {
                throw writeTimeout(null);
            }
        }

        private static SocketTimeoutException writeTimeout(IOException cause) {
            SocketTimeoutException timedOut = new SocketTimeoutException("timed out sending the request");
            timedOut.initCause(cause);
            return timedOut;
        }

        /** Closes the raw socket on timeout, because closing the TLS socket would wait for the blocked write. */
        private void abortIf(boolean timedOut) {
            if (timedOut) {
                try {
                    rawSocket.close();
                } catch (IOException e) {
                    // the write is aborted regardless
                }
            }
        }

        HttpReply read(HttpCall call, Deadline deadline) throws IOException {
            HttpReply reply =
                    reader.read(call.method().equals("HEAD"), () -> socket.setSoTimeout(deadline.remainingMillis()));
            lastUsedNanos = System.nanoTime();
            return reply;
        }

        /**
         * Reads the status and headers. A successful chunked body is left to be streamed, with {@code stallTimeout} as
         * the read timeout.
         */
        StreamedReply stream(Deadline deadline, Duration stallTimeout) throws IOException {
            HttpReply head = reader.head(() -> socket.setSoTimeout(deadline.remainingMillis()));
            boolean chunked = "chunked".equalsIgnoreCase(head.headers().get("transfer-encoding"));
            if (!head.isSuccess() || !chunked) {
                HttpReply whole = reader.readWithBody(head, () -> socket.setSoTimeout(deadline.remainingMillis()));
                return new StreamedReply(whole, new ByteArrayInputStream(whole.body()), this);
            }
            socket.setSoTimeout((int) stallTimeout.toMillis());
            return new StreamedReply(head, new ChunkedResponseStream(reader), this);
        }

        boolean isReusable() {
            return reader.isReusable();
        }

        /**
         * Returns whether the agent closed the connection while it was idle. Checked before the connection is reused.
         */
        boolean isStale() {
            if (System.nanoTime() - lastUsedNanos < STALE_CHECK_AFTER_MILLIS * 1_000_000L) {
                return false;
            }
            try {
                socket.setSoTimeout(1);
                InputStream in = socket.getInputStream();
                in.read();
                return true; // end of stream, or unexpected data
            } catch (SocketTimeoutException e) {
                return false;
            } catch (IOException e) {
                return true;
            }
        }

        @Override
        public void close() {
            try {
                socket.close();
            } catch (IOException e) {
                // the connection is being discarded, so the error is irrelevant
            }
        }
    }

    void failFast(boolean enabled) {
        failingFast = enabled;
    }

    boolean isFailingFast() {
        return failingFast;
    }
}
