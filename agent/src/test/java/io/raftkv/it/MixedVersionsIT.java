package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.disk.LocalDisk;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.it.cluster.Writer;
import io.raftkv.released.ReleasedAgent;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a cluster during an upgrade, when some members run version 1.0.0 and the others run the current version. */
@Tag("release-processes")
class MixedVersionsIT {
    private static final Duration SOON = Duration.ofSeconds(90);
    private static final int WRITES_PER_PHASE = 100;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldServeAndAdmitMembersOfBothVersionsWhicheverLeads() throws IOException {
        cluster.configureNewNodes(node -> node.set("wal.segment_size", "256KiB").set("wal.compaction_margin", "0"));
        TestNode old1 = cluster.newNode("node1").set("raft.bootstrap", "true").running(ReleasedAgent.V1_0_0.program());
        cluster.joining("node2", old1).running(ReleasedAgent.V1_0_0.program());
        cluster.startTogether();
        try (Writer writer = Writer.start(cluster, 2)) {
            writer.awaitMore(WRITES_PER_PHASE);
            snapshot(cluster.awaitLeader());
            TestNode new3 = cluster.joining("node3", old1).start();
            cluster.awaitVoters(3);

            makeLeader(new3);
            writer.awaitMore(WRITES_PER_PHASE);
            snapshot(new3);
            TestNode old4 = cluster.joining("node4", new3)
                    .running(ReleasedAgent.V1_0_0.program())
                    .start();
            cluster.awaitVoters(4);

            assertThat(new3.put("a?ttl=1h", "v").code()).isEqualTo("NOT_SUPPORTED");
            assertThat(enableConsul(new3).text()).contains("node1, node2, node4 is too old for the Consul API");
            makeLeader(old4);
            assertThat(enableConsul(new3).text()).contains("node1, node2, node4 is too old for the Consul API");
            assertThat(new3.post("/sessions", "").text()).contains("node1, node2, node4 is too old");
            assertThat(old1.put("a?ttl=1h", "v").status()).isEqualTo(400);
            writer.awaitMore(WRITES_PER_PHASE);
            makeLeader(new3);
            new3.kill9();
            assertThat(cluster.awaitLeader()).isNotSameAs(new3);
            writer.awaitMore(WRITES_PER_PHASE);
            new3.start();
            cluster.awaitReady(new3);
            writer.close();
            writer.verify(old4);
            writer.verify(new3);
        }
        requireSameState();
    }

    @Test
    void shouldPreventDowngradeOnlyAfterFirstTtlWriteOrEnablingConsulApi() throws IOException {
        TestNode node = cluster.newNode("node1").set("raft.bootstrap", "true").running(ReleasedAgent.V1_0_0.program());
        cluster.awaitReady(node.start());
        assertThat(node.put("permanent", "v").status()).isEqualTo(201);
        node.terminate();
        cluster.awaitReady(
                node.running(TestNode.binaries().resolve("raftkv-agent")).start());
        Await.that(
                "the node has announced its supported formats",
                SOON,
                () -> node.get("/sessions").status() == 200);

        String lease = node.post("/admin/lease", "{\"holder\":\"ada\",\"operation\":\"rollback\"}")
                .json()
                .path("lease")
                .asText();
        assertThat(node.put("a?ttl=1h", "v").code()).isEqualTo("NOT_SUPPORTED");
        assertThat(enableConsul(node).code()).isEqualTo("LEASE_HELD");
        Http.send("DELETE", node.url("/admin/lease"), null, "X-Raftkv-Lease", lease);
        assertThat(node.put("a?session=7", "v").code()).isEqualTo("SESSION_LOST");
        assertThat(Http.send("PUT", node.url("/v1/session/create"), null).status())
                .isEqualTo(501);
        assertThat(writtenVersions(node)).containsOnly(1);

        String session =
                node.post("/sessions?ttl=10m", "").json().path("session").asText();
        assertThat(node.put("a?ttl=1h", "v").status()).isEqualTo(201);
        assertThat(node.put("lock?session=" + session, "v").status()).isEqualTo(201);

        assertThat(writtenVersions(node)).containsOnly(2);
        assertThat(node.json("/admin/audit").findValuesAsText("first_use")).hasSize(1);
        cluster.joining("node2", node).running(ReleasedAgent.V1_0_0.program()).launch();
        cluster.awaitReady(node.kill9().start());
        assertThat(node.getServed("/keys/a").headers()).containsKey("x-raftkv-expires-in");
        assertThat(node.json("/sessions?session=" + session).path("keys")).hasToString("[\"lock\"]");
        assertThat(node.get("/keys/permanent").text()).isEqualTo("v");
        Await.that(
                "the earlier version is refused", SOON, () -> node.logText().contains("this cluster writes version 2"));

        assertThat(enableConsul(node).status()).isEqualTo(200);
        assertThat(writtenVersions(node)).containsOnly(3);
        cluster.joining("node3", node)
                .running(ReleasedAgent.V1_1_0_WITH_SESSIONS.program())
                .launch();
        Await.that(
                "a release without the Consul API is refused",
                SOON,
                () -> node.logText().contains("from version 1 to 2, but this cluster writes version 3"));
    }

    private static TestResponse enableConsul(TestNode node) throws IOException {
        return Http.send("PUT", node.url("/admin/consul"), null);
    }

    /** Returns the command and snapshot format versions that the node reports, and the version of a new snapshot. */
    private static List<Integer> writtenVersions(TestNode node) throws IOException {
        snapshot(node);
        JsonNode formats = node.json("/version").path("formats");
        PublishedSnapshot newest =
                new SnapshotStore(new LocalDisk(), node.data()).newest().orElseThrow();
        return List.of(
                formats.path("command").asInt(),
                formats.path("snapshot").asInt(),
                newest.manifest().formatVersion());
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
