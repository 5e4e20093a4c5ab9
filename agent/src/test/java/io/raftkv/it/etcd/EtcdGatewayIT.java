package io.raftkv.it.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.time.Duration;
import org.eclipse.jetty.http2.Flags;
import org.eclipse.jetty.http2.frames.FrameType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the etcd JSON gateway of one unsecured node, in the cases that need a raw socket or a new cluster. In requests,
 * {@code <text>} is sent in Base64.
 */
final class EtcdGatewayIT {
    private static final TestCluster CLUSTER = new TestCluster();
    private static final int PORT = FreePorts.next();

    private static TestNode node;
    private static boolean failed;

    @RegisterExtension
    static final AfterTestExecutionCallback FAILURES =
            context -> failed |= context.getExecutionException().isPresent();

    private final GatewayClient gateway = new GatewayClient(
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(), "http://127.0.0.1:" + PORT, null);

    @BeforeAll
    static void start() throws IOException {
        CLUSTER.open("gateway-").configureNewNodes(each -> each.set("etcd.addr", "127.0.0.1:" + PORT));
        node = CLUSTER.single();
        EtcdClient.enableApi(node);
        awaitReady();
    }

    @AfterAll
    static void stop() {
        CLUSTER.close(failed);
    }

    /** Patroni would otherwise see the end of a leader's lease only after the next change. */
    @Test
    void shouldCompleteTheChunkOfAnEventBeforeTheNextEvent() throws IOException {
        String request = GatewayClient.expand("{'create_request':{'key':<watched>}}");
        try (Socket socket = send("watch", request)) {
            StringBuilder received = new StringBuilder();
            while (!received.toString().endsWith("\"created\":true}}\n\r\n")) {
                int next = socket.getInputStream().read();
                assertThat(next).isNotNegative();
                received.append((char) next);
            }

            assertThat(received).contains("Transfer-Encoding: chunked");
        }
    }

    /** etcd3gw parses each chunk as one message. */
    @Test
    void shouldSendEachEventInOneChunkWhateverItsSize() throws IOException {
        try (Socket socket = send("watch", GatewayClient.expand("{'create_request':{'key':<large>}}"))) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            String header;
            do {
                header = readLine(in);
            } while (!header.isEmpty());
            assertThat(readChunk(in).at("/result/created").asBoolean()).isTrue();

            for (int length : new int[] {30_000, 1, 1_000_000, 24_500, 2}) {
                gateway.call("kv/put", "{'key':<large>,'value':<%s>}".formatted("x".repeat(length)));

                assertThat(GatewayClient.decode(readChunk(in).at("/result/events/0/kv/value"))
                                .length())
                        .isEqualTo(length);
            }
        }
    }

    /** The first two values come from etcdctl 3.4 and version 3.5.0 of the Go client. */
    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:2379", "#initially=[127.0.0.1:2379]", "/run/etcd.sock", "", "a:b:c"})
    void shouldServeAnRpcWithAnyAuthority(String authority) throws Exception {
        try (RawHttp2Connection connection = new RawHttp2Connection(PORT)) {
            int stream = connection.post(
                    authority, "/etcdserverpb.Maintenance/Status", "application/grpc", Flags.END_HEADERS);
            connection.send(FrameType.DATA, Flags.END_STREAM, stream, RawHttp2Connection.message(new byte[0]));

            assertThat(connection.nextStatus()).startsWith("0 ");
        }
        assertThat(node.logText()).doesNotContain("Bad ");
    }

    @Test
    void shouldServeTheNodesMetrics() throws IOException {
        assertThat(Http.send("GET", gateway.url() + "/metrics", null).text()).contains("\nraftkv_");
    }

    @Test
    void shouldDeleteTheKeyOfALockWaiterThatDisconnects() throws IOException {
        String candidates = "{'key':<busy/>,'range_end':<busy0>,'count_only':true}";
        gateway.call("lock/lock", "{'name':<busy>}");
        String request = GatewayClient.expand("{'name':<busy>,'lease':"
                + gateway.call("lease/grant", "{'TTL':600}").get("ID") + "}");

        Socket waiter = send("lock/lock", request);
        Await.that(
                "the call waits",
                Duration.ofSeconds(30),
                () -> gateway.callAsText("kv/range", candidates).equals("200 {'count':'2'}"));
        waiter.close();

        Await.that(
                "its key is deleted",
                Duration.ofSeconds(30),
                () -> gateway.callAsText("kv/range", candidates).equals("200 {'count':'1'}"));
    }

    @Test
    void shouldRaiseTheFormatVersionsPermanentlyAtTheFirstNestedWrite() throws IOException {
        String nested = "{'success':[{'request_txn':{'success':[{'%s':{'key':<a>}}]}}]}";
        assertThat(gateway.callAsText("lock/lock", "{'name':<lock>}")).startsWith("200 ");
        assertThat(gateway.callAsText("kv/txn", nested.formatted("request_range")))
                .startsWith("200 ");
        assertThat(commandAndSnapshotFormats()).isEqualTo("4 4");

        assertThat(gateway.callAsText("kv/txn", nested.formatted("request_put")))
                .startsWith("200 ");
        assertThat(commandAndSnapshotFormats()).isEqualTo("5 5");

        assertThat(Http.send("POST", node.url("/admin/snapshot"), null).status())
                .isEqualTo(200);
        node.kill9().start();
        awaitReady();
        assertThat(commandAndSnapshotFormats()).isEqualTo("5 5");
    }

    private static Socket send(String path, String body) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), PORT);
        socket.setSoTimeout(30_000);
        socket.getOutputStream()
                .write("POST /v3/%s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(path, body.length(), body)
                        .getBytes(US_ASCII));
        return socket;
    }

    private static JsonNode readChunk(DataInputStream in) throws IOException {
        byte[] content = in.readNBytes(Integer.parseInt(readLine(in), 16));
        assertThat(readLine(in)).isEmpty();
        return Json.mapper().readTree(content);
    }

    private static String readLine(DataInputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (byte next = in.readByte(); next != '\n'; next = in.readByte()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private static void awaitReady() {
        Await.that(
                "the etcd port is open",
                Duration.ofMinutes(1),
                () -> Http.send("GET", node.url("/ready"), null).status() == 200);
    }

    private static String commandAndSnapshotFormats() throws IOException {
        JsonNode formats = Http.send("GET", node.url("/version"), null).json().required("formats");
        return formats.get("command") + " " + formats.get("snapshot");
    }
}
