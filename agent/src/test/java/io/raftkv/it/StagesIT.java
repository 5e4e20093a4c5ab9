package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Role;
import io.raftkv.auth.Jwts;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.HttpAnswer;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.pem.TestAuthority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Three agents go from open to closed and back, by nothing but changed files and restarts. */
class StagesIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String SECRET = "a secret of this test, of more than 32 bytes";

    private enum Stage {
        OPEN(null, "http"),
        ABLE("used", "http"),
        CHANGING("accepted", "https"),
        CLOSED(null, "https");

        private final String plain;
        private final String scheme;

        Stage(String plain, String scheme) {
            this.plain = plain;
            this.scheme = scheme;
        }
    }

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final Map<TestNode, Stage> stages = new HashMap<>();
    private final String bearer = "Bearer "
            + new Jwts(List.of(SECRET), Optional.empty(), Clock.systemUTC())
                    .sign("ada", Role.ADMIN, Duration.ofHours(1));
    private Path ca;
    private Path own;
    private int written;

    @Test
    void shouldWorkInEachPairOfNeighbouringStagesWhoeverLeads() throws IOException {
        TestAuthority authority = TestAuthority.named("stages");
        ca = TestAuthority.put(cluster.home().toAbsolutePath().resolve("ca.pem"), authority.pem());
        own = TestAuthority.put(
                ca.resolveSibling("node.pem"), authority.member().pem());
        Http.trust(ca);
        cluster.equip(node -> node.set("raft.election_timeout", "1s"));
        List<TestNode> nodes = cluster.voters(3);
        nodes.forEach(node -> stages.put(node, Stage.OPEN));

        for (Stage next : List.of(Stage.ABLE, Stage.CHANGING, Stage.CLOSED, Stage.CHANGING, Stage.ABLE, Stage.OPEN)) {
            restart(nodes.subList(0, 2), next);
            for (TestNode leader : List.of(nodes.get(0), nodes.get(2))) {
                shouldServeUnder(leader);
            }
            restart(nodes.subList(2, 3), next);
            awaitUrls();
            shouldTreatStrangersAsIn(next, nodes.get(0));
        }
        assertThat(nodes.get(0).getServed("/keys").json().path("keys")).hasSize(written);
    }

    private void shouldServeUnder(TestNode leader) throws IOException {
        Await.that(leader.id() + " leads", SOON, () -> {
            send(leader, "POST", "/cluster/transfer", "{\"node_id\":\"" + leader.id() + "\"}");
            return cluster.awaitLeader() == leader;
        });
        awaitUrls();
        for (TestNode node : cluster.nodes()) {
            String key = "/keys/" + written++;
            Await.that(
                    node.id() + " writes",
                    SOON,
                    () -> send(node, "PUT", key, "v").status() / 100 == 2);
            for (TestNode reader : cluster.nodes()) {
                Await.that(
                        reader.id() + " reads",
                        SOON,
                        () -> send(reader, "GET", key, "").text().equals("v"));
            }
        }
    }

    private void shouldTreatStrangersAsIn(Stage stage, TestNode node) throws IOException {
        HttpAnswer plain = Http.send("GET", "http://127.0.0.1:" + node.httpPort() + "/whoami", null);
        assertThat(plain.status()).as("plain in %s", stage).isEqualTo(stage == Stage.CLOSED ? 400 : 200);
        assertThat(node.get("/whoami").status())
                .as("anonymous in %s", stage)
                .isEqualTo(stage == Stage.CLOSED ? 401 : 200);
        if (stage == Stage.CHANGING) {
            assertThat(send(node, "GET", "/admin/access", "").json().findValuesAsText("route"))
                    .containsOnly("GET /whoami");
        }
    }

    /** Only an answered hello changes the record of a follower. */
    private void awaitUrls() {
        List<String> urls = cluster.nodes().stream()
                .map(node -> stages.get(node).scheme + "://127.0.0.1:" + node.httpPort())
                .toList();
        for (TestNode node : cluster.nodes()) {
            Await.that(
                    node.id() + " names " + urls,
                    SOON,
                    () -> node.json("/cluster/nodes").findValuesAsText("http").equals(urls));
        }
    }

    private HttpAnswer send(TestNode node, String method, String path, String body) throws IOException {
        byte[] content = body.isEmpty() ? null : body.getBytes(StandardCharsets.UTF_8);
        return Http.send(method, node.url(path), content, "Authorization", bearer);
    }

    private void restart(List<TestNode> nodes, Stage stage) {
        nodes.forEach(TestNode::kill9);
        nodes.forEach(node -> configure(node, stage).launch());
        nodes.forEach(cluster::awaitReady);
    }

    private TestNode configure(TestNode node, Stage stage) {
        stages.put(node, stage);
        boolean on = stage != Stage.OPEN;
        for (String port : List.of("tls", "raft.tls")) {
            node.set(port + ".enabled", Boolean.toString(on))
                    .set(port + ".certificate", on ? own.toString() : null)
                    .set(port + ".key", on ? own.toString() : null)
                    .set(port + ".ca", on ? ca.toString() : null)
                    .set(port + ".plain", stage.plain);
        }
        return node.set("auth.enabled", Boolean.toString(on))
                .set("auth.anonymous", stage.plain == null ? null : "admin")
                .set("raft.bootstrap", null)
                .set("raft.join_addr", null)
                .setEnvironment("RAFTKV_JWT_SECRET", SECRET);
    }
}
