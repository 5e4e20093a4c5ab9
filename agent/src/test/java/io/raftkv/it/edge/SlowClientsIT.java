package io.raftkv.it.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that deliberately slow clients do not delay other clients, and are disconnected within 30 seconds. */
@Tag("weekly-processes")
final class SlowClientsIT {
    private static final int CONNECTIONS = 500;
    /** The target is one second, but the test machine may be running other builds. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration DISCONNECT_TIMEOUT = Duration.ofSeconds(30);
    /** Allows for the time that it takes to open all connections and to detect that they were closed. */
    private static final Duration MARGIN = Duration.ofSeconds(15);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    /**
     * One kind of slow client.
     *
     * @param first the data that the client sends after connecting
     * @param then the data that the client sends periodically
     */
    private record SlowPattern(String first, String then) {
        private static final List<SlowPattern> ALL = List.of(
                new SlowPattern("", ""),
                new SlowPattern("GET /keys/meanwhile HTTP/1.1\r\n", "X: y\r\n"),
                new SlowPattern("PUT /keys/half HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\n", "v"),
                new SlowPattern(
                        "PUT /keys/half HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n", "1\r\nv\r\n"),
                new SlowPattern("GET /keys/meanwhile HTTP/1.1\r\nHost: x\r\n\r\n", ""));

        static SlowPattern of(int index) {
            return ALL.get(index % ALL.size());
        }
    }

    @Test
    void shouldDisconnectSlowClientsWhileServingOthers() throws Exception {
        cluster.configureNewNodes(node -> node.set("server.idle_timeout", "20s"));
        TestNode node = cluster.single();
        assertThat(node.put("meanwhile", "served").status()).isEqualTo(201);
        int before = connections(node);
        List<Socket> slow = new ArrayList<>();
        long startNanos = System.nanoTime();
        try {
            for (int i = 0; i < CONNECTIONS; i++) {
                Socket socket = connect(node);
                slow.add(socket);
                send(socket, SlowPattern.of(i).first());
            }
            assertThat(connections(node)).isGreaterThan(before + CONNECTIONS / 2);
            Duration slowest = Duration.ZERO;
            for (int round = 0; slow.stream().anyMatch(SlowClientsIT::isOpen); round++) {
                for (int i = 0; i < slow.size(); i++) {
                    drip(SlowPattern.of(i), slow.get(i));
                }
                long requestNanos = System.nanoTime();
                assertThat(node.get("/keys/meanwhile").text()).isEqualTo("served");
                Duration latency = Duration.ofNanos(System.nanoTime() - requestNanos);
                slowest = latency.compareTo(slowest) > 0 ? latency : slowest;
                assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                        .as(
                                "%d connections are still open",
                                slow.stream().filter(SlowClientsIT::isOpen).count())
                        .isLessThan(DISCONNECT_TIMEOUT.plus(MARGIN));
                Await.that(
                        "the next round is due",
                        Duration.ofSeconds(5),
                        () -> System.nanoTime() - requestNanos > 250_000_000L);
            }
            System.out.printf(
                    "slow clients: all %d disconnected after %d s, the slowest GET took %d ms%n",
                    CONNECTIONS, (System.nanoTime() - startNanos) / 1_000_000_000, slowest.toMillis());
            assertThat(slowest).isLessThan(RESPONSE_TIMEOUT);
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
        Await.that("all slow connections are closed", Duration.ofSeconds(10), () -> connections(node) <= before + 2);
        assertThat(node.json("/health").path("status").asText()).isEqualTo("healthy");
        assertThat(node.get("/keys/half").status())
                .as("an incomplete PUT has no effect")
                .isEqualTo(404);
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static Socket connect(TestNode node) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4096);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.httpPort()), 10_000);
        socket.setSoTimeout(1);
        return socket;
    }

    private static boolean isOpen(Socket socket) {
        return !socket.isClosed();
    }

    /** Sends a few more bytes, or closes the socket if the server has closed its side. */
    private static void drip(SlowPattern pattern, Socket socket) throws IOException {
        if (socket.isClosed()) {
            return;
        }
        try {
            InputStream in = socket.getInputStream();
            byte[] buffer = new byte[2048];
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                continue;
            }
            socket.close();
        } catch (SocketTimeoutException nothingYet) {
            try {
                send(socket, pattern.then());
            } catch (SocketException closed) {
                socket.close();
            }
        } catch (SocketException reset) {
            socket.close();
        }
    }

    /** Returns the number of established connections to the agent's HTTP port, as the kernel reports them. */
    private static int connections(TestNode node) throws IOException {
        String local = String.format("0100007F:%04X", node.httpPort());
        int count = 0;
        for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
            for (String line : Files.readAllLines(Path.of(table))) {
                String[] fields = line.trim().split("\\s+");
                boolean established = fields.length > 3 && fields[3].equals("01");
                count += established && fields[1].endsWith(local.substring(8)) ? 1 : 0;
            }
        }
        return count;
    }
}
