package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.config.EffectiveSetting;
import io.raftkv.config.SettingSource;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterAndNodeRouteTest {
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        server = new TestServer().start();
    }

    private static final HealthProblem NO_LEADER = new HealthProblem(HealthProblem.NO_LEADER, "no leader");

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldReturnMembersAndLeaderInRunbookFormat() throws IOException {
        JsonNode nodes = json("/cluster/nodes");
        assertThat(nodes.at("/nodes/0/id").asText()).isEqualTo("node1");
        assertThat(nodes.at("/nodes/0/suffrage").asText()).isEqualTo("Voter");
        assertThat(nodes.path("count").asInt()).isEqualTo(1);
        JsonNode leader = json("/cluster/leader");
        assertThat(leader.path("leader").asText()).isEqualTo("node1");
        assertThat(leader.path("state").asText()).isEqualTo("Leader");
    }

    @Test
    void shouldShowEffectiveSettingsAndTheirSources() throws IOException {
        server.close();
        server = new TestServer();
        server.settings = List.of(
                new EffectiveSetting("wal.batch_size", Optional.of("7"), SettingSource.FLAG, "command line", false),
                new EffectiveSetting("tls.ca", Optional.empty(), SettingSource.DEFAULT, "default", false));
        server.start();

        JsonNode config = json("/admin/config");

        assertThat(config.path("node_id").asText()).isEqualTo("node1");
        assertThat(config.path("file").asText()).isEqualTo("/etc/raftkv/config.yaml");
        assertThat(config.at("/settings/0").toString())
                .isEqualTo("{\"key\":\"wal.batch_size\",\"value\":\"7\",\"source\":\"flag\","
                        + "\"origin\":\"command line\",\"per_node\":false}");
        assertThat(config.at("/settings/1").has("value")).isFalse();
    }

    @Test
    void shouldEndEveryJsonResponseWithNewline() throws IOException {
        for (String path : List.of("/cluster/leader", "/health", "/stats", "/no/such/path")) {
            try (RawClient client = server.client()) {
                assertThat(client.get(path).text()).endsWith("}\n").containsOnlyOnce("\n");
            }
        }
    }

    @Test
    void shouldDelegateMembershipChanges() throws IOException {
        assertThat(post("/cluster/join", "{\"node_id\":\"node4\",\"addr\":\"node4:7000\",\"auto\":true,\"newer\":1}"))
                .isEqualTo(200);
        assertThat(server.cluster.lastRequest)
                .isEqualTo(new JoinRequest("node4", "node4:7000", null, true, null, null, null, null, null));
        assertThat(post("/cluster/remove", "{\"node_id\":\"node3\"}")).isEqualTo(200);
        assertThat(post("/cluster/promote", "{\"node_id\":\"node4\"}")).isEqualTo(200);
        assertThat(post("/cluster/transfer", "{\"node_id\":\"node2\"}")).isEqualTo(200);
        assertThat(server.cluster.lastRequest).isEqualTo(new TransferRequest("node2"));
        assertThat(post("/cluster/transfer", "")).isEqualTo(200);
        assertThat(server.cluster.lastRequest).isEqualTo(new TransferRequest(null));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/cluster/join | {\"addr\":\"x:1\"}",
                "/cluster/join | {\"node_id\":\"n\"}",
                "/cluster/remove | {\"node\":\"n\"}",
                "/cluster/remove | {}",
                "/cluster/promote | {\"node_id\":\" \"}",
                "/cluster/transfer | {\"node\":\"n\"}",
                "/cluster/hello | {}"
            })
    void shouldRejectMalformedMembershipChange(String path, String body) throws IOException {
        assertThat(post(path, body)).isEqualTo(400);
        assertThat(server.cluster.lastRequest).isNull();
    }

    @Test
    void shouldExplainRejectedRemoval() throws IOException {
        server.cluster.before = () -> CompletableFuture.failedFuture(
                new ApiException(ErrorCode.QUORUM_AT_RISK, "2 of 3 voters are up; without node2 1 of 2 would be"));
        try (RawClient client = server.client()) {
            RawClient.Answer response = client.post("/cluster/remove", "{\"node_id\":\"node2\"}");
            assertThat(response.status()).isEqualTo(409);
            assertThat(response.code()).isEqualTo("QUORUM_AT_RISK");
            assertThat(response.text()).contains("1 of 2 would be");
        }
    }

    @Test
    void shouldServeRunbookSnapshotRequest() throws IOException {
        try (RawClient client = server.client()) {
            RawClient.Answer response = client.request("POST", "/admin/snapshot", null);
            assertThat(response.status()).isEqualTo(200);
            assertThat(response.json().path("snapshot").asText()).startsWith("/");
            assertThat(response.json().path("message").asText()).isEqualTo("snapshot created successfully");
            assertThat(response.json().path("size_bytes").asLong()).isEqualTo(2048);
        }
    }

    @Test
    void shouldAlwaysShowNumbersInStats() throws IOException {
        JsonNode stats = json("/stats");
        assertThat(stats.at("/store/key_count").isIntegralNumber()).isTrue();
        assertThat(stats.at("/cache/hit_rate").isNumber()).isTrue();
        assertThat(stats.at("/cache/evictions").isIntegralNumber()).isTrue();
    }

    @Test
    void shouldShowVersionHashAndLog() throws IOException {
        assertThat(json("/version").path("engine").asText()).startsWith("sofajraft/");
        assertThat(json("/admin/hash").path("index").asLong()).isEqualTo(10);
        assertThat(json("/admin/wal").at("/segments/0/file").asText()).isEqualTo("1.wal");
    }

    @Test
    void shouldChangeTheLogLevelWhileRunning() throws IOException {
        try (RawClient client = server.client()) {
            String logger = "io.raftkv.http.test";
            String body = "{\"level\":\"debug\",\"logger\":\"" + logger + "\"}";
            assertThat(client.request("PUT", "/admin/log-level", body.getBytes())
                            .status())
                    .isEqualTo(200);
            assertThat(org.slf4j.LoggerFactory.getLogger(logger).isDebugEnabled())
                    .isTrue();
            assertThat(client.put("/admin/log-level", "{\"level\":\"loud\"}").status())
                    .isEqualTo(400);
            assertThat(client.put("/admin/log-level", "{\"level\":\"info\",\"logger\":\"org\"}")
                            .status())
                    .isEqualTo(400);
            assertThat(client.get("/admin/log-level").json().has("level")).isTrue();
        }
    }

    @Test
    void shouldDistinguishHealthFromReadiness() throws IOException {
        server.node.health = () -> HealthResponse.of("degraded", "node1", List.of(NO_LEADER), null);
        server.node.ready = () -> HealthResponse.of("not ready", "node1", List.of(NO_LEADER), null);
        try (RawClient client = server.client()) {
            assertThat(client.get("/health").status()).isEqualTo(200);
            JsonNode health = client.get("/health").json();
            assertThat(health.path("status").asText()).isEqualTo("degraded");
            assertThat(health.at("/reasons/0").asText()).isEqualTo("no leader");
            assertThat(health.at("/problems/0/code").asText()).isEqualTo("NO_LEADER");
            assertThat(client.get("/health?from=balancer").status()).isEqualTo(200);
            assertThat(client.get("/ready").status()).isEqualTo(503);
        }
    }

    @Test
    void shouldRespondToHealthCheckWhenNodeHangs() throws IOException {
        CountDownLatch never = new CountDownLatch(1);
        server.node.health = () -> {
            awaitUninterruptibly(never);
            return HealthResponse.of("healthy", "node1", List.of(), null);
        };
        try (RawClient client = server.client()) {
            for (int i = 0; i < 2; i++) {
                RawClient.Answer response = client.get("/health");
                assertThat(response.status()).isEqualTo(200);
                assertThat(response.json().path("status").asText()).isEqualTo("degraded");
            }
        } finally {
            never.countDown();
        }
    }

    @Test
    void shouldReportDegradedWhenHealthCheckThrows() throws IOException {
        server.node.health = () -> {
            throw new IllegalStateException("disk");
        };
        try (RawClient client = server.client()) {
            assertThat(client.get("/health").json().path("status").asText()).isEqualTo("degraded");
        }
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private JsonNode json(String path) throws IOException {
        try (RawClient client = server.client()) {
            RawClient.Answer response = client.get(path);
            assertThat(response.status()).as(response.text()).isEqualTo(200);
            return response.json();
        }
    }

    private int post(String path, String body) throws IOException {
        try (RawClient client = server.client()) {
            return client.post(path, body).status();
        }
    }
}
