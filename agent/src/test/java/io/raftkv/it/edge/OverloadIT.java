package io.raftkv.it.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.http.RawClient;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that an overloaded agent rejects requests without effect, sends Retry-After, and recovers automatically. */
final class OverloadIT {
    /** The agent's limit on requests in flight, {@code ServerLimits.REQUESTS_MAX}. */
    private static final int IN_FLIGHT_MAX = 4096;

    private static final int READS_MAX = 20_000;

    private static final int CLIENTS = IN_FLIGHT_MAX + 304;
    private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(1);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldShedLoadWhileQuorumIsSlow() throws Exception {
        // A timeout or a leader that steps down would free slots before the last request has arrived.
        cluster.configureNewNodes(
                node -> node.set("raft.election_timeout", "40s").set("limits.request_timeout", "5m"));
        TestNode leader = cluster.newNode("node1")
                .set("raft.bootstrap", "true")
                .set("limits.max_connections", "6000")
                .start();
        cluster.awaitReady(leader);
        TestNode other = cluster.joining("node2", leader).start();
        cluster.awaitVoters(2);
        assertThat(leader.put("before", "x").status()).isEqualTo(201);

        Map<String, Integer> counts = new TreeMap<>();
        Map<String, RawClient.Answer> responses = new HashMap<>();
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < CLIENTS; i++) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), leader.httpPort());
                socket.setSoTimeout((int) LOAD_TIMEOUT.toMillis());
                clients.add(RawClient.over(socket));
            }
            Signals.pause(other);
            for (int i = 0; i < CLIENTS; i++) {
                clients.get(i).send("PUT /keys/load/" + i + " HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\nx");
            }
            Await.that(
                    "it rejects the writes above its limit",
                    LOAD_TIMEOUT,
                    () -> rejections(leader) >= CLIENTS - IN_FLIGHT_MAX);
            Signals.resume(other);
            for (int i = 0; i < CLIENTS; i++) {
                RawClient.Answer response = clients.get(i).answer(false);
                responses.put("load/" + i, response);
                counts.merge(response.status() == 201 ? "written" : response.code(), 1, Integer::sum);
            }
        } finally {
            Signals.resume(other);
            for (RawClient client : clients) {
                client.close();
            }
        }
        System.out.println("overload: " + CLIENTS + " writes at once, " + counts);
        assertThat(counts).containsOnlyKeys("written", "OVERLOADED");

        assertThat(leader.put("after", "x").status()).isEqualTo(201);
        Set<String> stored = Set.copyOf(leader.json("/keys?values=true&prefix=load/&limit=" + CLIENTS)
                .required("keys")
                .findValuesAsText("key"));
        for (Map.Entry<String, RawClient.Answer> entry : responses.entrySet()) {
            RawClient.Answer response = entry.getValue();
            boolean written = response.status() == 201;
            assertThat(stored.contains(entry.getKey())).as(entry.getKey()).isEqualTo(written);
            assertThat(response.header("Retry-After")).isEqualTo(written ? null : "1");
        }
        Await.that(
                "the node's next stall check clears the problem",
                Duration.ofSeconds(60),
                () -> leader.json("/health").path("status").asText().equals("healthy"));
    }

    @Test
    @Tag("weekly-processes")
    void shouldRefuseRatesAboveTheLimit() throws IOException {
        TestNode node = cluster.newNode("node1")
                .set("raft.enabled", "false")
                .set("limits.rate_limit", "25")
                .start();
        cluster.awaitReady(node);
        List<RawClient> clients = new ArrayList<>();
        Map<String, Integer> statuses = new HashMap<>();
        try {
            for (int i = 0; i < 20; i++) {
                clients.add(RawClient.connect(node.httpPort()));
            }
            for (int i = 0; i < 200; i++) {
                RawClient.Answer response = clients.get(i % 20).put("/keys/limit/" + i, "x");
                statuses.put("limit/" + i, response.status());
                if (response.status() != 201) {
                    assertThat(response.status() + " " + response.code()).isEqualTo("429 RATE_LIMITED");
                    assertThat(response.header("Retry-After")).isEqualTo("1");
                }
            }
            // On a busy machine, writes may be too slow to reach the rate limit, but stale reads are not.
            for (int i = 0; i < READS_MAX && !statuses.containsValue(429); i++) {
                statuses.put(
                        "read",
                        clients.get(0).get("/keys/limit/0?consistency=stale").status());
            }
            // Health probes are exempt from the rate limit.
            for (RawClient client : clients) {
                assertThat(client.get("/health").status()).isEqualTo(200);
                assertThat(client.get("/ready").status()).isEqualTo(200);
            }
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
        }
        assertThat(statuses.values()).contains(201, 429);
        statuses.remove("read");
        Await.that(
                "all are let in again",
                Duration.ofSeconds(30),
                () -> node.put("after", "x").status() == 201);
        for (Map.Entry<String, Integer> entry : statuses.entrySet()) {
            awaitStatus(node, entry.getKey(), entry.getValue() == 201 ? 200 : 404);
        }
    }

    private static double rejections(TestNode node) throws IOException {
        return node.get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith("kvstore_http_rejected_total{") && line.contains("\"overload\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    /** Retries on 429, because the rate limit also applies to these reads. */
    private static void awaitStatus(TestNode node, String key, int expected) {
        Await.that(key + " answers " + expected, Duration.ofSeconds(30), () -> {
            int status = node.get("/keys/" + key + "?consistency=stale").status();
            assertThat(status).isIn(expected, 429);
            return status == expected;
        });
    }
}
