package io.raftkv.it.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Uses the gateway of one unsecured node, for the promises that need a raw socket or a new cluster. */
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
        CLUSTER.open("gateway-").equip(each -> each.set("etcd.addr", "127.0.0.1:" + PORT));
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

    @Test
    void shouldWithdrawAWaiterThatClosesItsConnection() throws IOException {
        String candidates = "{'key':<busy/>,'range_end':<busy0>,'count_only':true}";
        gateway.call("lock/lock", "{'name':<busy>}");
        String request = GatewayClient.expand("{'name':<busy>,'lease':"
                + gateway.call("lease/grant", "{'TTL':600}").get("ID") + "}");

        Socket waiter = send("lock/lock", request);
        Await.that(
                "the call waits",
                Duration.ofSeconds(30),
                () -> gateway.describe("kv/range", candidates).equals("200 {'count':'2'}"));
        waiter.close();

        Await.that(
                "its key is deleted",
                Duration.ofSeconds(30),
                () -> gateway.describe("kv/range", candidates).equals("200 {'count':'1'}"));
    }

    @Test
    void shouldRaiseTheFormatsOnlyAtTheFirstNestedWriteAndKeepThem() throws IOException {
        String nested = "{'success':[{'request_txn':{'success':[{'%s':{'key':<a>}}]}}]}";
        assertThat(gateway.describe("lock/lock", "{'name':<lock>}")).startsWith("200 ");
        assertThat(gateway.describe("kv/txn", nested.formatted("request_range")))
                .startsWith("200 ");
        assertThat(formats()).isEqualTo("4 4");

        assertThat(gateway.describe("kv/txn", nested.formatted("request_put"))).startsWith("200 ");
        assertThat(formats()).isEqualTo("5 5");

        assertThat(Http.send("POST", node.url("/admin/snapshot"), null).status())
                .isEqualTo(200);
        node.kill9().start();
        awaitReady();
        assertThat(formats()).isEqualTo("5 5");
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

    private static void awaitReady() {
        Await.that(
                "the etcd port is open",
                Duration.ofMinutes(1),
                () -> Http.send("GET", node.url("/ready"), null).status() == 200);
    }

    private static String formats() throws IOException {
        JsonNode formats = Http.send("GET", node.url("/version"), null).json().required("formats");
        return formats.get("command") + " " + formats.get("snapshot");
    }
}
