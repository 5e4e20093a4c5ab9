package io.raftkv.node.bootstrap;

import io.raftkv.config.ListenAddress;
import io.raftkv.config.TlsConfig;
import io.raftkv.raft.jraft.RaftTrafficClassifier;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Listens on the Raft port without responding. A Raft request shows that a group still has a member at this
 * address. Other traffic, such as a monitoring probe or a browser, is ignored.
 */
final class RaftPortListener implements AutoCloseable {
    private static final int ACCEPT_MILLIS = 100;
    private static final int READ_MILLIS = 500;

    /** A member retries at least once per election timeout, unlike a port scanner or a monitoring probe. */
    private static final int HANDSHAKES_MIN = 3;

    private final Map<String, Integer> handshakes = new ConcurrentHashMap<>();
    private final ServerSocket server;
    private final TlsConfig tls;
    private final AtomicReference<String> sender = new AtomicReference<>();
    private final Thread thread;
    private volatile boolean closed;

    private RaftPortListener(ServerSocket server, TlsConfig tls) {
        this.server = server;
        this.tls = tls;
        this.thread = DaemonThreads.create("raftkv-founding-watch", this::listen);
    }

    /** @throws IOException if the port cannot be bound */
    static RaftPortListener open(ListenAddress address, TlsConfig tls) throws IOException {
        ServerSocket server = new ServerSocket();
        try {
            server.setReuseAddress(true);
            server.bind(
                    address.host().isEmpty()
                            ? new InetSocketAddress(address.port())
                            : new InetSocketAddress(InetAddress.getByName(address.host()), address.port()));
            server.setSoTimeout(ACCEPT_MILLIS);
        } catch (IOException e) {
            server.close();
            throw new IOException(
                    "cannot listen for Raft on " + address.host() + ":" + address.port() + ": " + e.getMessage(), e);
        }
        RaftPortListener watch = new RaftPortListener(server, tls);
        watch.thread.start();
        return watch;
    }

    /** Returns the address of the Raft request's sender, for display. */
    Optional<String> sender() {
        return Optional.ofNullable(sender.get());
    }

    /** Stops listening; the port is free when this returns. */
    @Override
    public void close() {
        closed = true;
        try {
            server.close();
            thread.join(Duration.ofSeconds(2).toMillis());
        } catch (IOException alreadyClosed) {
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void listen() {
        while (!closed && sender.get() == null) {
            try (Socket connection = server.accept()) {
                connection.setSoTimeout(READ_MILLIS);
                String address = connection.getInetAddress().getHostAddress();
                if (isRequest(firstBytes(connection), address)) {
                    sender.set(address);
                }
            } catch (IOException timedOutOrClosed) {
                // There was no connection, or the request was incomplete. The loop ends once the port is closed.
                continue;
            }
        }
    }

    /** Without TLS, the node cannot identify the sender of a handshake, so only repeated handshakes count. */
    private boolean isRequest(byte[] firstBytes, String address) {
        if (RaftTrafficClassifier.isRequest(firstBytes, true)) {
            return tls.enabled() || handshakes.merge(address, 1, Integer::sum) >= HANDSHAKES_MIN;
        }
        return tls.acceptsPlaintext() && RaftTrafficClassifier.isRequest(firstBytes, false);
    }

    /** Returns whether TLS handshakes have arrived, but too few to reveal a cluster. */
    boolean isUndecided() {
        return !handshakes.isEmpty();
    }

    /**
     * Reads until the buffer is full or the read times out, because the sender of a short request waits for a
     * response.
     */
    private static byte[] firstBytes(Socket connection) throws IOException {
        byte[] read = new byte[RaftTrafficClassifier.PREFIX_BYTES];
        int length = 0;
        try {
            while (length < read.length) {
                int more = connection.getInputStream().read(read, length, read.length - length);
                if (more < 0) {
                    break;
                }
                length += more;
            }
        } catch (SocketTimeoutException timeout) {
            return Arrays.copyOf(read, length);
        }
        return Arrays.copyOf(read, length);
    }
}
