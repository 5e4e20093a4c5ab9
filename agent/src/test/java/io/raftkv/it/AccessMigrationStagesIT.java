package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Role;
import io.raftkv.auth.JwtCodec;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.tls.TestAuthority;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Migrates three nodes from unsecured to secured and back, using only configuration changes and restarts. In the two
 * intermediate stages, a node serves both TLS and plaintext, and admits anonymous clients.
 */
@Tag("weekly-processes")
class AccessMigrationStagesIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String SECRET = "a secret of this test, of more than 32 bytes";

    private enum Stage {
        UNSECURED(null, "http"),
        SENDS_PLAINTEXT("used", "http"),
        SENDS_TLS("accepted", "https"),
        SECURED(null, "https");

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
            + new JwtCodec(List.of(SECRET), Optional.empty(), Clock.systemUTC())
                    .sign("ada", Role.ADMIN, Duration.ofHours(1));
    private Path ca;
    private Path nodePem;
    private int written;

    @Test
    void shouldServeInEachPairOfAdjacentStagesUnderEitherLeader() throws IOException {
        TestAuthority authority = TestAuthority.named("stages");
        ca = TestAuthority.put(cluster.home().toAbsolutePath().resolve("ca.pem"), authority.pem());
        nodePem = TestAuthority.put(
                ca.resolveSibling("node.pem"), authority.member().pem());
        Http.trust(ca);
        TestNode first = cluster.newNode("node1").set("raft.bootstrap", "true");
        stages.put(first, Stage.UNSECURED);
        List<TestNode> others = Stream.of("node2", "node3")
                .map(id -> configure(cluster.joining(id, first), Stage.SENDS_PLAINTEXT))
                .toList();
        cluster.startTogether();
        shouldInteroperate();

        // To save restarts, each group advances two stages at a time. The groups' stages are always adjacent.
        restart(List.of(first), Stage.SENDS_TLS);
        shouldInteroperate();
        restart(others, Stage.SECURED);
        shouldInteroperate();
        assertThat(send(others.get(0), "POST", "/admin/snapshot", "").status()).isEqualTo(200);
        restart(others, Stage.SENDS_PLAINTEXT);
        shouldInteroperate();
        restart(List.of(first), Stage.UNSECURED);
        shouldInteroperate();

        assertThat(first.getServed("/keys").json().path("keys")).hasSize(written);
        shouldPersistNewUrlsOnShutdown(others.get(0));
    }

    private void shouldInteroperate() throws IOException {
        for (TestNode node : cluster.nodes().subList(0, 2)) {
            shouldServeWithLeader(node);
            shouldHandleInsecureClientsAccordingToStage(stages.get(node), node);
        }
    }

    private void shouldServeWithLeader(TestNode leader) throws IOException {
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

    private void shouldHandleInsecureClientsAccordingToStage(Stage stage, TestNode node) throws IOException {
        TestResponse plain = Http.send("GET", "http://127.0.0.1:" + node.httpPort() + "/whoami", null);
        assertThat(plain.status()).as("plain in %s", stage).isEqualTo(stage == Stage.SECURED ? 400 : 200);
        assertThat(node.get("/whoami").status())
                .as("anonymous in %s", stage)
                .isEqualTo(stage == Stage.SECURED ? 401 : 200);
        if (stage == Stage.SENDS_TLS) {
            assertThat(send(node, "GET", "/admin/access", "").json().findValuesAsText("route"))
                    .containsOnly("GET /whoami");
        }
    }

    /**
     * A starting node contacts the members at the URLs in its snapshot, so it must replace outdated URLs on shutdown.
     */
    private void shouldPersistNewUrlsOnShutdown(TestNode node) throws IOException {
        assertThat(snapshotManifests(node)).singleElement().asString().contains("https://");
        node.terminate();
        assertThat(snapshotManifests(node)).anyMatch(text -> !text.contains("https://"));
    }

    private static List<String> snapshotManifests(TestNode node) throws IOException {
        List<String> texts = new ArrayList<>();
        try (Stream<Path> files = Files.walk(node.data().resolve("snapshots"))) {
            for (Path file : files.filter(path -> path.endsWith(SnapshotManifest.FILE_NAME))
                    .toList()) {
                texts.add(Files.readString(file));
            }
        }
        return texts;
    }

    /** Waits until all nodes list every member's current URL, which requires a successful hello between the members. */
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

    private TestResponse send(TestNode node, String method, String path, String body) throws IOException {
        byte[] content = body.isEmpty() ? null : body.getBytes(StandardCharsets.UTF_8);
        return Http.send(method, node.url(path), content, "Authorization", bearer);
    }

    private void restart(List<TestNode> nodes, Stage stage) {
        nodes.forEach(TestNode::kill9);
        nodes.forEach(node -> configure(node, stage)
                .set("raft.bootstrap", null)
                .set("raft.join_addr", null)
                .launch());
        nodes.forEach(cluster::awaitReady);
    }

    private TestNode configure(TestNode node, Stage stage) {
        stages.put(node, stage);
        boolean on = stage != Stage.UNSECURED;
        for (String port : List.of("tls", "raft.tls")) {
            node.set(port + ".enabled", Boolean.toString(on))
                    .set(port + ".certificate", on ? nodePem.toString() : null)
                    .set(port + ".key", on ? nodePem.toString() : null)
                    .set(port + ".ca", on ? ca.toString() : null)
                    .set(port + ".plain", stage.plain);
        }
        return node.set("auth.enabled", Boolean.toString(on))
                .set("auth.anonymous", stage.plain == null ? null : "admin")
                .setEnvironment("RAFTKV_JWT_SECRET", SECRET);
    }
}
