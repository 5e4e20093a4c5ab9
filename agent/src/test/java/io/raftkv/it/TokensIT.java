package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.TokenSecret;
import io.raftkv.auth.Tokens;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.HttpAnswer;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tokens in a cluster of real agents. */
final class TokensIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final long IN_AN_HOUR = Instant.now().getEpochSecond() + 3600;
    private static final String ADMIN = Tokens.until("admin", IN_AN_HOUR);
    private static final TestCluster CLUSTER = new TestCluster();
    private static final List<String> SECRETS = new ArrayList<>(List.of(ADMIN, Tokens.SECRET));

    @BeforeAll
    static void start() throws IOException {
        CLUSTER.open("TokensIT");
        CLUSTER.equip(node -> node.set("auth.enabled", "true").setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET));
        CLUSTER.voters(3);
    }

    @AfterAll
    static void findNoSecretInAnyFile() throws IOException {
        try (Stream<Path> files = Files.walk(CLUSTER.home())) {
            CLUSTER.alive().forEach(TestNode::terminate);
            for (Path file : files.filter(Files::isRegularFile)
                    .filter(each -> !each.toString().endsWith(".spare"))
                    .toList()) {
                String content = Files.readString(file, StandardCharsets.ISO_8859_1);
                assertThat(SECRETS).as("in %s", file).noneMatch(content::contains);
            }
        } finally {
            CLUSTER.close(false);
        }
    }

    private static HttpAnswer send(TestNode node, String token, String request, String body) throws IOException {
        String[] words = request.split(" ");
        byte[] bytes = body == null ? null : body.getBytes(StandardCharsets.UTF_8);
        return Http.send(words[0], node.url(words[1]), bytes, "Authorization", "Bearer " + token);
    }

    /** Through a follower, and returns when all nodes that run have applied it. */
    private static void change(String request, String body) {
        long revision = Await.until(request, SOON, () -> {
            HttpAnswer answer = send(CLUSTER.awaitFollower(), ADMIN, request, body);
            assertThat(answer.status()).as(answer.text()).isIn(200, 503, 504);
            return answer.status() == 200
                    ? (Long) answer.json().path("revision").asLong()
                    : null;
        });
        for (TestNode node : CLUSTER.alive()) {
            Await.that(
                    node.id() + " has applied it",
                    SOON,
                    () -> send(node, ADMIN, "GET /admin/tokens", null)
                                    .json()
                                    .path("revision")
                                    .asLong()
                            >= revision);
        }
    }

    private static String secret() {
        SECRETS.add(TokenSecret.random());
        return SECRETS.get(SECRETS.size() - 1);
    }

    private static String create(String name, String more) {
        String secret = secret();
        change("POST /admin/tokens", """
                {"name":"%s","sha256":"%s","grants":[{"role":"write","prefix":"app/"}]%s}""".formatted(name, TokenSecret.hash(secret), more));
        return secret;
    }

    private static String rotate(String name, long overlapMillis) {
        String secret = secret();
        change("PUT /admin/tokens", """
                {"name":"%s","sha256":"%s","overlap_ms":%d}""".formatted(name, TokenSecret.hash(secret), overlapMillis));
        return secret;
    }

    /** What all nodes answer to a write, a read and a stale read. */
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
    void shouldTakeATokenOnEveryNodeUntilItIsRotatedOutOrRevoked() throws IOException {
        String first = create("app", "");
        assertThat(statuses(first)).containsExactly(200);

        String second = rotate("app", 3_600_000);
        assertThat(statuses(first)).containsExactly(200);
        assertThat(send(CLUSTER.awaitLeader(), first, "GET /whoami", null)
                        .json()
                        .path("superseded")
                        .asBoolean())
                .isTrue();

        String third = rotate("app", 3_600_000);
        assertThat(statuses(first)).as("a third ends the oldest").containsExactly(401);
        assertThat(statuses(second)).containsExactly(200);

        String fourth = rotate("app", 0);
        assertThat(statuses(third)).containsExactly(401);
        assertThat(statuses(fourth)).containsExactly(200);

        change("DELETE /admin/tokens?name=app", null);
        assertThat(statuses(fourth)).containsExactly(401);
        Set<String> words = new HashSet<>();
        for (String token :
                List.of(fourth, first, TokenSecret.random(), fourth.substring(0, 20), ADMIN + "x", "guess")) {
            words.add(send(CLUSTER.awaitLeader(), token, "GET /whoami", null)
                    .json()
                    .path("error")
                    .asText());
        }
        assertThat(words).as("revoked, unknown and wrong").hasSize(1);
    }

    @Test
    void shouldEndATokenWhenItExpires() {
        String brief = create("brief", ",\"expires_ms\":" + (System.currentTimeMillis() + 15_000));

        Await.that(
                "its end",
                SOON,
                () -> send(CLUSTER.awaitLeader(), brief, "GET /whoami", null)
                        .text()
                        .contains("expired"));
    }

    @Test
    void shouldRevokeTheJwtsOfOneOwnerButNotThoseIssuedLater() throws IOException {
        long now = Instant.now().getEpochSecond();
        List<String> before =
                List.of(Tokens.ofOwner("bob", "", IN_AN_HOUR), Tokens.ofOwner("bob", ",\"iat\":" + now, IN_AN_HOUR));
        assertThat(statuses(before.get(0))).containsExactly(200);

        change("DELETE /admin/tokens?name=bob&jwt=true", null);

        for (String jwt : before) {
            assertThat(statuses(jwt)).containsExactly(401);
        }
        String later = Tokens.ofOwner("bob", ",\"iat\":" + (Instant.now().getEpochSecond() + 1), IN_AN_HOUR);
        assertThat(statuses(later)).containsExactly(200);
    }

    @Test
    void shouldNeverShowAKeyToATokenThatWasRevokedWhileANodeWasAway() throws IOException {
        String kept = create("kept", "");
        String revoked = create("revoked", "");
        assertThat(statuses(revoked)).containsExactly(200);
        TestNode away = CLUSTER.awaitFollower();
        assertThat(send(away, ADMIN, "POST /admin/snapshot", "").status()).isEqualTo(200);
        away.kill9();
        change("DELETE /admin/tokens?name=revoked", null);
        String newer = create("newer", "");

        away.launch();

        Await.that("it has caught up", SOON, () -> {
            assertThat(send(away, revoked, "GET /keys/app/k", null).status()).isIn(401, 503, 504);
            int status = send(away, newer, "GET /keys/app/k", null).status();
            assertThat(status).as("a good token is never called wrong").isIn(200, 503, 504);
            return status == 200;
        });
        assertThat(statuses(kept)).containsExactly(200);
    }

    @Test
    void shouldNotSendTheClusterTokenToAnAddressThatAnAdministratorNames() throws IOException {
        List<String> heard = new CopyOnWriteArrayList<>();
        HttpServer elsewhere = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        elsewhere.createContext("/", request -> {
            heard.add(
                    request.getRequestURI() + " " + request.getRequestHeaders().getFirst("Authorization"));
            request.sendResponseHeaders(404, -1);
            request.close();
        });
        elsewhere.start();
        try {
            String url = "http://127.0.0.1:" + elsewhere.getAddress().getPort();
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
                    "a round of hellos has put the member's own address back",
                    SOON,
                    () -> leader.get("/cluster/nodes").text().contains(member.url("")));
            assertThat(heard).containsExactly("/version null");
            assertThat(send(leader, ADMIN, "POST /cluster/remove", "{\"node_id\":\"node9\"}")
                            .status())
                    .isEqualTo(200);
        } finally {
            elsewhere.stop(0);
        }
    }
}
