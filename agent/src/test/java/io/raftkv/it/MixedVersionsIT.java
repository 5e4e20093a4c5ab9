package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.auth.Tokens;
import io.raftkv.command.FormatVersions;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.it.cluster.Writer;
import io.raftkv.released.ReleasedAgent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests clusters whose members run different versions. */
@Tag("release-processes")
class MixedVersionsIT {
    private static final Duration SOON = Duration.ofSeconds(90);
    private static final int WRITES_PER_PHASE = 100;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldServeAndAdmitMembersOfBothVersionsWhicheverLeads() throws IOException {
        Path released = ReleasedAgent.latest().program();
        cluster.configureNewNodes(node -> node.set("wal.segment_size", "256KiB").set("wal.compaction_margin", "0"));
        TestNode old1 = cluster.newNode("node1").set("raft.bootstrap", "true").running(released);
        cluster.awaitReady(old1.start());

        try (Writer writer = Writer.start(cluster, 2)) {
            writer.awaitMore(WRITES_PER_PHASE);
            snapshot(old1);
            TestNode new2 = cluster.joining("node2", old1).start();
            cluster.awaitVoters(2);

            makeLeader(new2);
            useEveryFormat(old1);
            writer.awaitMore(WRITES_PER_PHASE);
            snapshot(new2);
            TestNode old3 = cluster.joining("node3", new2).running(released).start();
            cluster.awaitVoters(3);

            makeLeader(old3);
            assertThat(new2.put("brief?ttl=1s", "v").status()).isEqualTo(201);
            Await.that("the key expires", SOON, () -> new2.get("/keys/brief").status() == 404);
            writer.awaitMore(WRITES_PER_PHASE);
            writer.close();
            writer.verify(old3);
            writer.verify(new2);
        }

        requireSameState();
        for (TestNode node : cluster.nodes()) {
            assertThat(commandVersion(node)).as(node.id()).isEqualTo(FormatVersions.NESTING);
            assertThat(node.getServed("/keys/lasting").headers()).containsKey("x-raftkv-expires-in");
        }
    }

    /** An operator's join request creates the record of a stopped old member, which is all that the leader knows of it. */
    @Test
    void shouldWriteNothingThatAnOldMemberCannotRead() throws IOException {
        TestNode node = cluster.newNode("node1")
                .set("raft.bootstrap", "true")
                .set("auth.enabled", "true")
                .setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET);
        cluster.awaitReady(node.start());
        TestNode stopped = cluster.newNode("old");
        String join = """
                {"node_id": "old", "addr": "%s", "http": "%s", "nonvoter": true, "version": "1.1.0", "auto": %%s}""".formatted(stopped.raftAddress(), stopped.url(""));

        assertThat(send(node, "POST", "/cluster/join", join.formatted(true)).text())
                .contains("upgrade to 1.6.0 first");
        assertThat(send(node, "POST", "/cluster/join", join.formatted(false)).status())
                .isEqualTo(200);
        cluster.awaitReady(node.kill9().start());

        assertThat(send(node, "PUT", "/keys/permanent", "v").status()).isEqualTo(201);
        for (TestResponse refused : List.of(
                send(node, "PUT", "/keys/a?ttl=1h", "v"),
                send(node, "POST", "/sessions", ""),
                send(node, "PUT", "/admin/consul", ""),
                send(node, "PUT", "/admin/revisions", ""),
                send(node, "DELETE", "/admin/tokens?name=ada&jwt=true", ""))) {
            assertThat(refused.code()).isEqualTo("NOT_SUPPORTED");
            assertThat(refused.text()).contains("old runs raftkv-agent 1.1.0", "upgrade to 1.6.0 first");
        }
        assertThat(commandVersion(node)).isEqualTo(FormatVersions.INITIAL);

        assertThat(send(node, "POST", "/cluster/remove", "{\"node_id\": \"old\"}")
                        .status())
                .isEqualTo(200);
        assertThat(send(node, "PUT", "/keys/a?ttl=1h", "v").status()).isEqualTo(201);
    }

    private static TestResponse send(TestNode node, String method, String path, String body) throws IOException {
        String admin = "Bearer " + Tokens.until("admin", Instant.now().getEpochSecond() + 3600);
        return Http.send(
                method,
                node.url(path),
                body.getBytes(StandardCharsets.UTF_8),
                "Authorization",
                admin,
                "Content-Type",
                "application/json");
    }

    /** Sends the first write of each format through a follower, which must then report that format. */
    private static void useEveryFormat(TestNode follower) throws IOException {
        assertThat(commandVersion(follower)).isEqualTo(FormatVersions.INITIAL);
        assertThat(follower.put("lasting?ttl=1h", "v").status()).isEqualTo(201);
        awaitCommandVersion(follower, FormatVersions.TTL);
        assertThat(Http.send("PUT", follower.url("/admin/consul"), null).status())
                .isEqualTo(200);
        awaitCommandVersion(follower, FormatVersions.CONSUL);
        byte[] nested = "{\"nested_transactions\": true}".getBytes(StandardCharsets.UTF_8);
        assertThat(Http.send("PUT", follower.url("/admin/revisions"), nested)
                        .json()
                        .path("nested_transactions")
                        .asBoolean())
                .isTrue();
        awaitCommandVersion(follower, FormatVersions.NESTING);
    }

    private static void awaitCommandVersion(TestNode node, int version) {
        Await.that(node.id() + " reports the format " + version, SOON, () -> commandVersion(node) == version);
    }

    private static int commandVersion(TestNode node) throws IOException {
        return node.json("/version").at("/formats/command").asInt();
    }

    private void makeLeader(TestNode successor) {
        Await.that(successor.id() + " leads", SOON, () -> {
            cluster.awaitLeader().post("/cluster/transfer", "{\"node_id\":\"" + successor.id() + "\"}");
            return cluster.awaitLeader() == successor;
        });
    }

    private static void snapshot(TestNode node) throws IOException {
        assertThat(node.post("/admin/snapshot", "").status()).isEqualTo(200);
    }

    private void requireSameState() {
        Await.that("all nodes have the same index and state hash", SOON, () -> {
            Set<String> states = new HashSet<>();
            for (TestNode node : cluster.alive()) {
                JsonNode hash = node.json("/admin/hash");
                states.add(hash.path("index").asText() + " "
                        + hash.path("state_hash").asText());
            }
            return states.size() == 1;
        });
    }
}
