package io.raftkv.it;

import static io.raftkv.it.cluster.TokenAdministrator.send;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.auth.Tokens;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TokenAdministrator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests the creation, rotation and revocation of tokens in a three-node cluster. The second argument of {@code rotate}
 * is the overlap: the milliseconds for which the previous secret stays valid.
 */
final class TokensIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final long IN_AN_HOUR = Instant.now().getEpochSecond() + 3600;
    private static final String ADMIN = Tokens.until("admin", IN_AN_HOUR);
    private static final TestCluster CLUSTER = new TestCluster();
    private static final TokenAdministrator TOKENS = new TokenAdministrator(CLUSTER, ADMIN);

    @BeforeAll
    static void start() throws IOException {
        CLUSTER.open("TokensIT");
        CLUSTER.configureNewNodes(
                node -> node.set("auth.enabled", "true").setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET));
        CLUSTER.voters(3);
    }

    @AfterAll
    static void stop() {
        CLUSTER.close(false);
    }

    private static String createToken(String name) {
        return TOKENS.create(name, new Grant(Role.WRITE, "app/"));
    }

    /** Returns the statuses with which the nodes respond to a write, a read and a stale read. 201 counts as 200. */
    private static Set<Integer> statuses(String token) throws IOException {
        Set<Integer> statuses = new HashSet<>();
        for (TestNode node : CLUSTER.alive()) {
            for (String request : List.of("PUT /keys/app/k", "GET /keys/app/k", "GET /keys/app/k?consistency=stale")) {
                statuses.add(Await.until(request, SOON, () -> {
                    int status = send(node, token, request, request.startsWith("PUT") ? "1" : null)
                            .status();
                    return status == 503 || status == 504 ? null : (Integer) (status == 201 ? 200 : status);
                }));
            }
        }
        return statuses;
    }

    @Test
    void shouldAcceptTokenOnEveryNodeUntilRotatedOrRevoked() throws IOException {
        String first = createToken("app");
        assertThat(statuses(first)).containsExactly(200);

        String second = TOKENS.rotate("app", 3_600_000);
        assertThat(statuses(first)).containsExactly(200);
        assertThat(send(CLUSTER.awaitLeader(), first, "GET /whoami", null)
                        .json()
                        .path("superseded")
                        .asBoolean())
                .isTrue();

        String third = TOKENS.rotate("app", 3_600_000);
        assertThat(statuses(first))
                .as("a second rotation invalidates the oldest secret")
                .containsExactly(401);
        assertThat(statuses(second)).containsExactly(200);

        String fourth = TOKENS.rotate("app", 0);
        assertThat(statuses(third)).containsExactly(401);
        assertThat(statuses(fourth)).containsExactly(200);

        TOKENS.change("DELETE /admin/tokens?name=app", null);
        assertThat(statuses(fourth)).containsExactly(401);
    }

    @Test
    void shouldUpdateGrantsOnlyOfAnExistingTokenWithTheExpectedSecret() throws IOException {
        String previous = TOKENS.create("updated", new Grant(Role.READ, "other/"));
        String current = TOKENS.rotate("updated", 3_600_000);

        assertThat(updateStatus(previous)).isEqualTo(409);
        TOKENS.change("POST /admin/tokens", update(current));
        assertThat(statuses(current)).containsExactly(200);
        assertThat(statuses(previous)).as("the overlap continues").containsExactly(200);

        TOKENS.change("DELETE /admin/tokens?name=updated", null);
        assertThat(updateStatus(current)).isEqualTo(404);
    }

    private static CreateTokenRequest update(String secret) {
        return new CreateTokenRequest(
                "updated", TokenSecretFormat.hash(secret), List.of(new Grant(Role.WRITE, "app/")), null, true);
    }

    private static int updateStatus(String secret) throws IOException {
        String body = Json.mapper().writeValueAsString(update(secret));
        return send(CLUSTER.awaitLeader(), ADMIN, "POST /admin/tokens", body).status();
    }

    @Test
    void shouldEndAnOverlapAndNameRejectedSecretsOnlyInTheAuditLog() throws IOException {
        String first = createToken("audited");
        String second = TOKENS.rotate("audited", 3_600_000);
        TOKENS.change("PUT /admin/tokens", new RotateTokenRequest("audited", TokenSecretFormat.hash(second), 0L, null));
        TestNode node = CLUSTER.awaitLeader();
        assertThat(send(node, first, "GET /whoami", null).status()).isEqualTo(401);
        assertThat(statuses(second)).containsExactly(200);

        TOKENS.change("DELETE /admin/tokens?name=audited", null);

        Await.that("the audit log names the revoked token", SOON, () -> {
            assertThat(send(node, second, "GET /admin/config", null).text())
                    .contains("the token is not valid")
                    .doesNotContain("audited");
            return send(node, ADMIN, "GET /admin/audit", null).json().findParents("status").stream()
                    .map(Object::toString)
                    .anyMatch(line -> line.contains("GET /admin/config") && line.contains("audited"));
        });
    }

    @Test
    void shouldRevokeTheJwtsOfOneOwnerButNotThoseIssuedLater() throws IOException {
        long now = Instant.now().getEpochSecond();
        List<String> before =
                List.of(Tokens.ofWriter("bob", "", IN_AN_HOUR), Tokens.ofWriter("bob", ",\"iat\":" + now, IN_AN_HOUR));
        assertThat(statuses(before.get(0))).containsExactly(200);

        TOKENS.change("DELETE /admin/tokens?name=bob&jwt=true", null);

        for (String jwt : before) {
            assertThat(statuses(jwt)).containsExactly(401);
        }
        String later = Tokens.ofWriter("bob", ",\"iat\":" + (Instant.now().getEpochSecond() + 1), IN_AN_HOUR);
        assertThat(statuses(later)).containsExactly(200);
    }

    @Test
    void shouldNeverServeTokenRevokedWhileNodeWasDown() throws IOException {
        String kept = createToken("kept");
        String revoked = createToken("revoked");
        assertThat(statuses(revoked)).containsExactly(200);
        TestNode restarted = CLUSTER.awaitFollower();
        assertThat(send(restarted, ADMIN, "POST /admin/snapshot", "").status()).isEqualTo(200);
        restarted.kill9();
        TOKENS.change("DELETE /admin/tokens?name=revoked", null);
        String newer = createToken("newer");

        restarted.launch();

        Await.that("the restarted node has caught up", SOON, () -> {
            assertThat(send(restarted, revoked, "GET /keys/app/k", null).status())
                    .isIn(401, 503, 504);
            int status = send(restarted, newer, "GET /keys/app/k", null).status();
            assertThat(status).as("a valid token is never rejected as invalid").isIn(200, 503, 504);
            return status == 200;
        });
        assertThat(statuses(kept)).containsExactly(200);
    }

    @Test
    void shouldNotSendClusterTokenToAdminSuppliedAddress() throws IOException {
        List<String> received = new CopyOnWriteArrayList<>();
        HttpServer foreignServer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        foreignServer.createContext("/", request -> {
            received.add(
                    request.getRequestURI() + " " + request.getRequestHeaders().getFirst("Authorization"));
            request.sendResponseHeaders(404, -1);
            request.close();
        });
        foreignServer.start();
        try {
            String url = "http://127.0.0.1:" + foreignServer.getAddress().getPort();
            TestNode leader = CLUSTER.awaitLeader();
            TestNode member = CLUSTER.awaitFollower();
            String join = "{\"node_id\":\"%s\",\"addr\":\"%s\",\"http\":\"" + url + "\"}";
            String hello = "{\"node_id\":\"%s\",\"cluster_id\":\"%s\",\"epoch\":1,\"http\":\"" + url + "\"}";
            String cluster = leader.json("/version").path("cluster_id").asText();

            assertThat(send(
                                    leader,
                                    ADMIN,
                                    "POST /cluster/join",
                                    join.formatted("node9", "127.0.0.1:" + FreePorts.next()))
                            .status())
                    .isEqualTo(200);
            assertThat(send(leader, ADMIN, "POST /cluster/join", join.formatted(member.id(), member.raftAddress()))
                            .status())
                    .isEqualTo(200);
            assertThat(send(leader, ADMIN, "POST /cluster/hello", hello.formatted(member.id(), cluster))
                            .status())
                    .isEqualTo(200);

            Await.that(
                    "a round of hellos has restored the member's own address",
                    SOON,
                    () -> leader.get("/cluster/nodes").text().contains(member.url("")));
            // The foreign server received one request, which had no Authorization header.
            assertThat(received).containsExactly("/version null");
            assertThat(send(leader, ADMIN, "POST /cluster/remove", "{\"node_id\":\"node9\"}")
                            .status())
                    .isEqualTo(200);
        } finally {
            foreignServer.stop(0);
        }
    }
}
