package io.raftkv.it.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.it.edge.SlowReadingClient.Pace;
import io.raftkv.it.faults.NodeNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests clients that request large responses and read them slowly or not at all. The node must bound its buffered
 * responses, keep serving other clients, and close the connections within the documented timeouts. The test uses a
 * network namespace with small socket buffers, which requires root.
 */
@Tag("weekly-processes")
final class UnreadResponsesIT {
    /** JSON escapes each control character as six bytes, so ten such values exceed one page. */
    private static final int ITEM_BYTES = 900_000;

    private static final int VALUE_BYTES = 320 << 10;
    private static final int PAGES = 60;
    private static final int VALUES = 16;

    /** Allows for a full 192 MiB heap and the process's native memory. Buffering all 60 pages would take 480 MiB. */
    private static final long RESIDENT_BYTES_MAX = 448L << 20;

    /** Limits how much of a response the kernel can buffer, as on a connection to a distant client. */
    private static final String SEND_BUFFER_BYTES = "4096 16384 32768";

    /** agent/docs/api.md allows 20 seconds, plus one second for every 32 KiB. */
    private static final Duration BASE_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration VALUE_READ_TIMEOUT = BASE_TIMEOUT.plusSeconds(VALUE_BYTES / (32 << 10));
    /** Allows for delays on a machine that also runs other builds. */
    private static final Duration MARGIN = Duration.ofSeconds(15);

    /** Matches {@code limits.request_timeout}, because 60 concurrent pages can saturate two busy CPUs for a while. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldBoundPendingResponsesAndDisconnectWithinDocumentedTimeout() throws Exception {
        try (NodeNetwork network = NodeNetwork.of(List.of("node1"))) {
            cluster.shell("echo " + SEND_BUFFER_BYTES + " | " + String.join(" ", network.launcher("node1"))
                    + " tee /proc/sys/net/ipv4/tcp_wmem");
            TestNode node = cluster.on(network).single();
            fill(node);
            ProcessMemory.forgetPeak(node);
            List<SlowReadingClient> clients = new ArrayList<>();
            try {
                for (int i = 0; i < VALUES; i++) {
                    clients.add(SlowReadingClient.of(node, "/keys/value", i % 2 == 0 ? Pace.NOTHING : Pace.TOO_SLOW));
                }
                SlowReadingClient fastEnough = SlowReadingClient.of(node, "/keys/value", Pace.FAST_ENOUGH);
                clients.add(fastEnough);
                for (int i = 0; i < PAGES; i++) {
                    clients.add(SlowReadingClient.of(node, "/keys?values=true&prefix=page/", Pace.NOTHING));
                }
                readUntilAllDisconnected(node, clients);
                assertThat(fastEnough.bytesRead())
                        .as("a client that reads fast enough receives the whole value")
                        .isGreaterThan(VALUE_BYTES);
                assertThat(clients.stream().filter(client -> client.bytesRead() > VALUE_BYTES))
                        .hasSize(1);
                assertThat(clients.stream().filter(client -> client.pace() == Pace.TOO_SLOW))
                        .allMatch(client -> client.end().compareTo(BASE_TIMEOUT) >= 0);
            } finally {
                for (SlowReadingClient client : clients) {
                    client.close();
                }
            }
            assertThat(refusals(node))
                    .as("requests rejected for exceeding the memory budget")
                    .isNotEmpty();
            long peak = ProcessMemory.of(node).peakResidentBytes();
            System.out.printf("unread responses: at most %d MiB resident%n", peak >> 20);
            assertThat(peak).isLessThan(RESIDENT_BYTES_MAX);
            assertThat(node.json("/health").path("status").asText()).isEqualTo("healthy");
            assertThat(node.logText()).doesNotContain("OutOfMemory");
        }
    }

    private static void readUntilAllDisconnected(TestNode node, List<SlowReadingClient> clients) throws IOException {
        long startNanos = System.nanoTime();
        Duration slowest = Duration.ZERO;
        for (int round = 0; clients.stream().anyMatch(SlowReadingClient::isOpen); round++) {
            Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
            for (SlowReadingClient client : clients) {
                client.readAtPace(elapsed);
                assertThat(client.isOpen() && elapsed.compareTo(limit(client).plus(MARGIN)) > 0)
                        .as("%s is still open after %s", client, elapsed)
                        .isFalse();
            }
            long requestNanos = System.nanoTime();
            TestResponse written = node.put("meanwhile", "round " + round);
            assertThat(written.status()).as(written.toString()).isEqualTo(201);
            assertThat(node.get("/keys/meanwhile").text()).isEqualTo("round " + round);
            Duration latency = Duration.ofNanos(System.nanoTime() - requestNanos);
            slowest = latency.compareTo(slowest) > 0 ? latency : slowest;
            Await.that(
                    "the next round is due", RESPONSE_TIMEOUT, () -> System.nanoTime() - requestNanos > 100_000_000L);
        }
        System.out.printf(
                "unread responses: all %d disconnected after %d s, the slowest write and read took %d ms%n",
                clients.size(), (System.nanoTime() - startNanos) / 1_000_000_000, slowest.toMillis());
        assertThat(slowest).isLessThan(RESPONSE_TIMEOUT);
    }

    private static Duration limit(SlowReadingClient client) {
        return client.pace() == Pace.NOTHING ? BASE_TIMEOUT : VALUE_READ_TIMEOUT;
    }

    /** Writes the test data, and warms up the process with sequential list requests. */
    private static void fill(TestNode node) throws IOException {
        byte[] item = new byte[ITEM_BYTES];
        Arrays.fill(item, (byte) 1);
        for (int i = 0; i < 12; i++) {
            assertThat(Http.send("PUT", node.url("/keys/page/" + i), item).status())
                    .isEqualTo(201);
        }
        assertThat(Http.send("PUT", node.url("/keys/value"), new byte[VALUE_BYTES])
                        .status())
                .isEqualTo(201);
        for (int i = 0; i < 5; i++) {
            assertThat(node.get("/keys?values=true&prefix=page/").status()).isEqualTo(200);
        }
    }

    private static List<String> refusals(TestNode node) throws IOException {
        return node.get("/metrics")
                .text()
                .lines()
                .filter(line ->
                        line.startsWith("kvstore_http_requests_total{method=\"GET\",route=\"/keys\",status=\"5xx\""))
                .filter(line -> !line.endsWith(" 0.0"))
                .toList();
    }
}
