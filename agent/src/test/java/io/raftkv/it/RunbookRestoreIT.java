package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the runbook's three restore procedures verbatim (test resource {@code runbook/restores.yaml}). Afterward, every
 * node must have exactly the data from the time of the backup, in a new epoch.
 */
@Tag("release-processes")
class RunbookRestoreIT {
    private static final Duration SOON = Duration.ofSeconds(90);

    /** The amount by which a new epoch raises revisions, so that discarded revisions are never reused. */
    private static final long EPOCH_STEP = 1L << 32;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final RunbookProcedures procedures = new RunbookProcedures(cluster, "restores.yaml");

    private final RevisionInvariants revisions = new RevisionInvariants();

    private JsonNode keysAtBackup;

    @Test
    void shouldRestoreASingleNode() throws IOException {
        TestNode node = cluster.single();
        try (RunbookProcedures runbook = procedures.open()) {
            writeBeforeTheBackup(node);
            runbook.carryOut("single node, full data directory backup");
            cluster.awaitReady(node);
            assertThat(listing(node, "linearizable")).isEqualTo(keysAtBackup);
            runbook.carryOut("single node, backup-raftkv.sh");
            writeAfterTheBackup(node);

            runbook.carryOut("single node, restore-raftkv.sh");
            assertRestored(List.of(node));
            long epoch = epoch(node);
            writeAfterTheBackup(node);

            runbook.carryOut("single node, restore-raftkv.sh");
            cluster.awaitReady(node);
            assertThat(epoch(node)).isGreaterThan(epoch);
        }
        assertRestored(List.of(node));
        cluster.awaitVoters(1);
        try (Stream<Path> home = Files.list(node.data().getParent())) {
            assertThat(home.map(Path::getFileName).map(Path::toString))
                    .as("the data from before the restore")
                    .anyMatch(name -> name.startsWith("data.backup.2"));
        }
    }

    @Test
    void shouldRestoreAllNodesOfACluster() throws IOException {
        List<TestNode> nodes = cluster.voters(3);
        try (RunbookProcedures runbook = procedures.open()) {
            writeBeforeTheBackup(nodes.get(0));
            runbook.carryOut("cluster backup");
            writeAfterTheBackup(nodes.get(0));
            for (TestNode node : nodes) {
                revisions.lose(put(nodes.get(0), "later/snapshot", node.id()));
                long acknowledged =
                        nodes.get(0).json("/admin/hash").path("index").asLong();
                TestResponse snapshot = node.post("/admin/snapshot", "");
                assertThat(snapshot.status()).isEqualTo(200);
                assertThat(snapshot.json().path("index").asLong())
                        .as("on " + node.id())
                        .isGreaterThanOrEqualTo(acknowledged);
            }

            runbook.carryOut("restore all nodes");
        }
        cluster.awaitVoters(3);
        assertRestored(nodes);
        assertThat(nodes.get(0).data().resolve("set-aside"))
                .as("node1's own, newer snapshot")
                .isDirectoryRecursivelyContaining("glob:**/MANIFEST.json");

        nodes.forEach(TestNode::kill9);
        nodes.forEach(TestNode::launch);
        nodes.forEach(cluster::awaitReady);
        for (TestNode node : nodes) {
            assertThat(node.get("/keys/after").text()).isEqualTo("node3");
        }
    }

    @Test
    void shouldRestoreOneNodeAndJoinOthersAfterCompleteClusterLoss() throws IOException {
        List<TestNode> nodes = cluster.voters(3);
        TestNode third = nodes.get(2);
        try (RunbookProcedures runbook = procedures.open()) {
            writeBeforeTheBackup(nodes.get(0));
            runbook.carryOut("cluster backup");
            writeAfterTheBackup(nodes.get(0));
            nodes.forEach(TestNode::kill9);
            nodes.get(0).wipe();
            nodes.get(1).wipe();

            runbook.carryOut("complete cluster loss, node1");
            runbook.carryOut("complete cluster loss, node2");
            cluster.awaitVoters(2);
            runbook.carryOut("complete cluster loss, node3");
            Await.that(
                    "node3, which still has its old data, is fenced",
                    SOON,
                    () -> third.get("/keys/changed").code().equals("SUPERSEDED"));
            runbook.carryOut("complete cluster loss, clean up a disk that turned up again");
        }
        cluster.awaitVoters(3);
        assertRestored(nodes);
    }

    private void writeBeforeTheBackup(TestNode node) throws IOException {
        for (int i = 0; i < 30; i++) {
            put(node, "before/" + i, "value " + i);
        }
        put(node, "empty", "");
        put(node, "changed", "first");
        put(node, "changed", "second");
        put(node, "removed-later", "here");
        put(node, "removed", "gone");
        assertThat(node.delete("removed").status()).isEqualTo(204);
        keysAtBackup = listing(node, "linearizable");
        assertThat(keysAtBackup).hasSize(33);
    }

    private void writeAfterTheBackup(TestNode node) throws IOException {
        revisions.lose(put(node, "changed", "third"));
        assertThat(node.delete("removed-later").status()).isEqualTo(204);
        for (int i = 0; i < 10; i++) {
            revisions.lose(put(node, "later/" + i, "lost"));
        }
    }

    /**
     * Asserts that every node has exactly the backup's keys and revisions, and that new writes get higher revisions.
     */
    private void assertRestored(List<TestNode> nodes) throws IOException {
        for (TestNode node : nodes) {
            cluster.awaitReady(node);
            assertThat(listing(node, "stale")).as(node.id()).isEqualTo(keysAtBackup);
            assertThat(node.get("/keys/later/0").status()).isEqualTo(404);
            assertThat(epoch(node)).isGreaterThan(1).isEqualTo(epoch(nodes.get(0)));
        }
        for (TestNode node : nodes) {
            revisions.assertRules(node, keysAtBackup);
            assertThat(put(node, "after", node.id())).isGreaterThan(EPOCH_STEP + highestRevisionAtBackup());
        }
    }

    private static long epoch(TestNode node) throws IOException {
        return node.json("/version").path("epoch").asLong();
    }

    private long highestRevisionAtBackup() {
        long highest = 0;
        for (JsonNode entry : keysAtBackup) {
            highest = Math.max(highest, entry.path("revision").asLong());
        }
        return highest;
    }

    private static long put(TestNode node, String key, String value) throws IOException {
        TestResponse response = node.put(key, value);
        assertThat(response.status()).as(response.toString()).isEqualTo(201);
        return response.revision();
    }

    /** Lists every key with its value and revision. A {@code stale} read returns this node's local state. */
    private static JsonNode listing(TestNode node, String consistency) throws IOException {
        TestResponse response = node.get("/keys?values=true&limit=10000&consistency=" + consistency);
        assertThat(response.status()).as(response.toString()).isEqualTo(200);
        assertThat(response.json().path("has_more").asBoolean()).isFalse();
        return response.json().path("keys");
    }
}
