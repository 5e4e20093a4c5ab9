package io.raftkv.it.consul;

import static io.raftkv.it.consul.ConsulClient.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.auth.Tokens;
import io.raftkv.http.OpenApiDocument;
import io.raftkv.http.RawClient;
import io.raftkv.http.RawClient.Answer;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TokenAdministrator;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the route contracts on one cluster with authentication, and checks all responses against {@code openapi.yaml}. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
final class ConsulApiIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final TestCluster CLUSTER = new TestCluster();
    private static final OpenApiDocument DOCUMENT = new OpenApiDocument();
    private static final String ADMIN = Tokens.until("admin", Instant.now().getEpochSecond() + 3600);
    private static final String BEARER = "Authorization: Bearer " + ADMIN;
    private static final TokenAdministrator TOKENS = new TokenAdministrator(CLUSTER, ADMIN);

    private static boolean failed;

    @RegisterExtension
    static final AfterTestExecutionCallback FAILURES =
            context -> failed |= context.getExecutionException().isPresent();

    @BeforeAll
    static void startAndEnable() throws IOException {
        CLUSTER.open("consul-")
                .configureNewNodes(node -> node.set("auth.enabled", "true")
                        .set("log.access", "true")
                        .set("log.level", "debug")
                        .set("raft.election_timeout", "1s")
                        .setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET)
                        .setEnvironment("RAFTKV_AUTH__CLUSTER_TOKEN", "the-token-of-the-members"));
        CLUSTER.voters(3);
        ConsulClient client = clientOf(CLUSTER.awaitFollower());
        for (String request : List.of("GET /v1/kv/a", "GET /v1/kv/a?stale", "PUT /v1/kv/a", "PUT /v1/session/create")) {
            assertThat(client.expect(501, request).text()).contains("raftkvctl consul enable");
        }
        assertThat(client.send("GET /admin/consul", "", BEARER).json()).hasToString("{\"enabled\":false}");
        Await.that(
                "the API is enabled",
                SOON,
                () -> client.send("PUT /admin/consul", "", BEARER).status() == 200);
    }

    @AfterAll
    static void stop() {
        CLUSTER.close(failed);
    }

    private static ConsulClient clientOf(TestNode node) {
        return new ConsulClient(node.httpPort(), ADMIN, DOCUMENT::checkIfDocumented);
    }

    private abstract static class OnNode implements ConsulFixture {
        final TestNode node;

        OnNode(TestNode node) {
            this.node = node;
        }

        @Override
        public ConsulClient client() {
            return clientOf(node);
        }

        @Override
        public ConsulClient clientFor(String prefix) {
            return client().withToken(TOKENS.create(newKey(), new Grant(Role.WRITE, prefix)));
        }

        @Override
        public <T> T raftKvOrConsul(T raftkv, T consul) {
            return raftkv;
        }

        void awaitWaiting(int queries) {
            Pattern gauge = Pattern.compile("(?m)^raftkv_waiting_requests " + queries + "(\\.0)?$");
            Await.that(
                    queries + " queries are waiting",
                    SOON,
                    () -> gauge.matcher(node.get("/metrics").text()).find());
        }
    }

    @Nested
    final class OnLeader extends OnNode implements RoutesContract {
        OnLeader() {
            super(CLUSTER.awaitLeader());
        }
    }

    @Nested
    final class OnFollower extends OnNode implements RoutesContract, ExpiryContract, RaftKvOnlyContract {
        OnFollower() {
            super(CLUSTER.awaitFollower());
        }

        @Test
        void shouldRenameDatacenter() {
            assertThat(client().send("PUT /admin/consul", "{'datacenter':'Not Valid'}", BEARER)
                            .status())
                    .isEqualTo(400);
            try {
                client().send("PUT /admin/consul", "{'datacenter':'east'}", BEARER);
                assertThat(client().send("GET /admin/consul", "", BEARER).text())
                        .contains("east");
                client().expect(404, "GET /v1/kv/absent?dc=east");
                client().expect(500, "GET /v1/kv/absent?dc=dc1");
            } finally {
                client().send("PUT /admin/consul", "{'datacenter':'dc1'}", BEARER);
                CLUSTER.nodes().forEach(each -> clientOf(each).send("GET /admin/consul", "", BEARER));
            }
        }

        @Test
        void shouldNotWakeForUnreadableKeyAndEndQueryWhenTokenIsRevoked() {
            String key = newKey();
            ConsulClient reader = client().withToken(TOKENS.create(key, new Grant(Role.READ, key + "/")));
            CompletableFuture<Answer> query = reader.nextChange(key + "?recurse");
            awaitWaiting(1);
            client().put(key + "-other", "v");
            TOKENS.change("DELETE /admin/tokens?name=" + key, null);
            assertThat(query.join().status()).isEqualTo(403);
            assertThat(query.join().text()).isEqualTo("ACL not found");
        }

        @Test
        void shouldKeepTokenParameterOutOfErrorsAndLogs() throws IOException {
            String key = newKey();
            String token = clientFor(key).token();
            for (String target : List.of(
                    key + "?token=%s",
                    "other?token=%s",
                    key + "?token=%sx",
                    key + "?token%%3D%s%%",
                    key + "?token=%s#",
                    key + "?token=%s malformed")) {
                assertThat(client().withToken("")
                                .send("PUT /v1/kv/" + target.formatted(token), "")
                                .text())
                        .doesNotContain(token);
            }
            assertThat(node.data().resolve("audit/audit.log")).content().contains("PUT /v1/kv/{key}");
            for (TestNode each : CLUSTER.nodes()) {
                assertThat(each.logText().contains(token)).isFalse();
                assertThat(each.get("/admin/audit?limit=1000", BEARER.split(": ", 2))
                                .text())
                        .doesNotContain(token);
            }
        }

        @Test
        void shouldKeepServingWhileDrained() {
            String key = newKey();
            CompletableFuture<Answer> earlier = client().nextChange(key);
            awaitWaiting(1);
            try {
                assertThat(client().send("POST /admin/drain", "", BEARER).text())
                        .contains("\"drained\"");
                CompletableFuture<Answer> later = client().nextChange(key);
                client().get(key + "?wait=300ms&index=" + client().index(key));
                String session = client().createSession("{'TTL':'60s'}");
                client().expect(200, "PUT /v1/session/renew/" + session);
                assertThat(client().put(key + "?acquire=" + session, "v")).isTrue();
                assertThat(List.of(earlier.join().status(), later.join().status()))
                        .containsOnly(200);
            } finally {
                client().send("POST /admin/undrain", "", BEARER);
            }
        }

        /** The agents have a heap of 192 MiB, which could not hold these responses. */
        @Test
        void shouldBoundMemoryWhenManyLargeListsWake() throws IOException {
            String key = newKey();
            String value = "x".repeat(1 << 20);
            List<RawClient> slowClients = new ArrayList<>();
            try {
                IntStream.range(0, 6).forEach(i -> client().put(key + "/" + i, value));
                String request = "GET /v1/kv/" + key + "?recurse&index=" + client().index(key + "?keys");
                for (int i = 0; i < 24; i++) {
                    slowClients.add(RawClient.connect(node.httpPort()));
                    slowClients.get(i).send(request + " HTTP/1.1\r\nHost: localhost\r\n" + BEARER + "\r\n\r\n");
                }
                awaitWaiting(slowClients.size());
                client().put(key, "wake");
                Set<String> statuses = new HashSet<>();
                for (RawClient slow : slowClients) {
                    statuses.add(slow.statusLine().split(" ", 3)[1]);
                }
                assertThat(statuses).contains("200").isSubsetOf("200", "500");
                for (RawClient slow : slowClients) {
                    slow.close();
                }
                awaitWaiting(0);

                IntStream.range(6, 10).forEach(i -> client().put(key + "/" + i, value));
                assertThat(client().list(key + "/?recurse").size()).isEqualTo(10);
                // Unlike a list, a transaction can read only 8 MiB.
                client().transact(409, step("get-tree", key));
            } finally {
                for (RawClient slow : slowClients) {
                    slow.close();
                }
                client().delete(key + "?recurse");
            }
        }
    }

    /** One scenario that runs last, because it leaves only one node. */
    @Nested
    @Order(Integer.MAX_VALUE)
    final class DuringFailures extends OnNode {
        private final String key = newKey();

        DuringFailures() {
            super(CLUSTER.awaitFollower());
        }

        @Test
        void shouldReportUnavailabilityAs500AndNeverAsAMissingKey() {
            TestNode oldLeader = CLUSTER.awaitLeader();
            blockingQuerySurvivesLossOf(oldLeader);
            keyIsNeverMissingWhileStarting(oldLeader);
            TestNode joiner = CLUSTER.joining("node4", node);
            keyIsNeverMissingWhileStarting(joiner);
            removedNodeRejectsReads(joiner);
            Await.that(
                    "the node has contacted the leader", SOON, () -> lastContactMillis(oldLeader) < Integer.MAX_VALUE);
            stoppingNodeRespondsToWaitingQuery();
            lastNodeServesOnlyStaleValues(oldLeader);
            newEpochKeepsKeysAndRaisesIndexes(oldLeader);
        }

        private void blockingQuerySurvivesLossOf(TestNode leader) {
            String session = client().createSession("{'TTL':'60s'}");
            CompletableFuture<Answer> query = client().nextChange(key + "?raw");
            awaitWaiting(1);
            leader.kill9();
            awaitSuccess(client(), "GET /v1/kv/?keys");
            awaitSuccess(client(), "PUT /v1/session/renew/" + session);
            assertThat(client().put(key + "?acquire=" + session, "v")).isTrue();
            assertThat(query.join().text()).isEqualTo("v");
        }

        private void keyIsNeverMissingWhileStarting(TestNode starting) {
            awaitSuccess(clientOf(starting.launch()), "GET /v1/kv/" + key + "?stale");
            CLUSTER.awaitReady(starting);
        }

        private void removedNodeRejectsReads(TestNode removed) {
            Await.that(
                    "the node is removed",
                    SOON,
                    () -> client().send("POST /cluster/remove", "{'node_id':'node4'}", BEARER)
                                    .status()
                            == 200);
            Await.that(
                    "the node is fenced",
                    SOON,
                    () -> removed.get("/health").text().contains("REMOVED"));
            for (String target : List.of(key + "?stale", "absent", "absent?stale", "absent?keys&index=1")) {
                clientOf(removed).expect(500, "GET /v1/kv/" + target);
            }
            removed.kill9();
        }

        private void stoppingNodeRespondsToWaitingQuery() {
            CompletableFuture<Answer> query = client().nextChange(key + "?raw");
            awaitWaiting(1);
            node.terminate();
            assertThat(query.join().text()).isEqualTo("v");
        }

        private void lastNodeServesOnlyStaleValues(TestNode last) {
            CLUSTER.alive().stream().filter(other -> other != last).forEach(TestNode::kill9);
            long isolatedNanos = System.nanoTime();
            ConsulClient client = clientOf(last);
            Await.that(
                    "no leader is known",
                    SOON,
                    () -> client.expect(200, "GET /v1/status/leader")
                            .json()
                            .asText()
                            .isEmpty());
            assertThat(client.expect(200, "GET /v1/kv/" + key + "?stale").header("X-Consul-KnownLeader"))
                    .isEqualTo("false");
            List<CompletableFuture<Answer>> responses = Stream.of(
                            "GET /v1/kv/" + key,
                            "GET /v1/kv/" + key + "?stale&index=1",
                            "GET /v1/kv/absent?stale",
                            "PUT /v1/kv/a",
                            "PUT /v1/session/renew/unknown")
                    .map(request -> CompletableFuture.supplyAsync(
                            () -> client.expect(500, request), task -> DaemonThreads.start("client", task)))
                    .toList();
            assertThat(responses)
                    .allSatisfy(response -> assertThat(response.join().text()).startsWith("NO_LEADER"));
            assertThat(responses.get(1).join().text()).contains("?stale without index");
            long isolatedMillis =
                    Duration.ofNanos(System.nanoTime() - isolatedNanos).toMillis();
            assertThat(lastContactMillis(last)).isBetween(isolatedMillis, Integer.MAX_VALUE - 1L);
        }

        private long lastContactMillis(TestNode asked) {
            return Long.parseLong(clientOf(asked).get(key + "?stale").header("X-Consul-LastContact"));
        }

        private void newEpochKeepsKeysAndRaisesIndexes(TestNode last) {
            ConsulClient client = clientOf(last);
            long index = client.index(key + "?keys&stale");
            String clusterId =
                    client.expect(200, "GET /version").json().get("cluster_id").asText();
            TestNode.Offline recovery = last.kill9().offline("recover", "--accept-data-loss=" + clusterId);
            assertThat(recovery.exitCode()).as(recovery.text()).isZero();
            keyIsNeverMissingWhileStarting(last);
            assertThat(client.index(key + "?keys&index=" + index)).isGreaterThan(index);
        }

        private void awaitSuccess(ConsulClient client, String request) {
            Await.that(request, SOON, () -> {
                Answer response = client.send(request, "");
                assertThat(response.status()).as(response.text()).isIn(200, 500);
                return response.status() == 200;
            });
        }
    }
}
