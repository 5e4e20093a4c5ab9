package io.raftkv.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.disk.LocalDisk;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.Writer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Deletes the data files of running agents. A node leaves the cluster ({@code FILES_DELETED}), unless the cluster needs
 * the data that the node still has open ({@code FILES_MISSING}).
 */
final class DeletedFilesIT {
    private static final Duration SOON = Duration.ofSeconds(60);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private static void deleteFilesOf(TestNode node) throws IOException {
        for (Path path : new LocalDisk().list(node.data())) {
            new LocalDisk().deleteTree(path);
        }
    }

    private static boolean reportsProblem(TestNode node, String code) throws IOException {
        return node.json("/health").path("problems").findValuesAsText("code").contains(code);
    }

    private static void awaitFilesMissing(TestNode node) {
        node.await("says that its files are missing", SOON, () -> reportsProblem(node, "FILES_MISSING"));
    }

    private static void awaitLeftCluster(TestNode node) {
        node.await(
                "has left",
                SOON,
                () -> reportsProblem(node, "FILES_DELETED")
                        && !node.json("/health").path("votes").asBoolean(true));
        assertThat(node.isAlive()).as("its process stays").isTrue();
        assertThat(node.logText()).contains("raftkvctl replace " + node.id());
    }

    @Test
    void shouldLeaveClusterWithoutDataLossAsLeaderOrFollower() throws IOException {
        cluster.voters(5);
        try (Writer writer = Writer.start(cluster, 2)) {
            writer.awaitMore(100);
            TestNode follower = cluster.awaitFollower();
            deleteFilesOf(follower);
            awaitLeftCluster(follower);

            TestNode leader = Await.until(
                    "leader",
                    SOON,
                    () -> cluster.nodes().stream()
                            .filter(node -> node != follower && leads(node))
                            .findFirst()
                            .orElse(null));
            deleteFilesOf(leader);
            awaitLeftCluster(leader);

            writer.awaitMore(100);
            writer.close();
            for (TestNode node : cluster.nodes()) {
                if (node != follower && node != leader) {
                    writer.verify(node);
                }
            }
        }
    }

    private static boolean leads(TestNode node) {
        try {
            return node.json("/cluster/leader").path("leader").asText().equals(node.id());
        } catch (IOException unanswered) {
            return false;
        }
    }

    @Test
    @Tag("weekly-processes")
    void shouldKeepServingReadsWhenHoldingTheLastCopy() throws IOException {
        cluster.configureNewNodes(each -> each.set("wal.segment_size", "64KiB"));
        TestNode node = cluster.single();
        for (int i = 0; i < 100; i++) {
            assertThat(node.put("key-" + i, "value-" + i).status()).isEqualTo(201);
        }

        deleteFilesOf(node);

        awaitFilesMissing(node);
        node.await("refuses", SOON, () -> node.put("more", "1").status() == 507);
        assertThat(node.json("/keys?limit=1000&prefix=key-").path("keys")).hasSize(100);
        assertThat(node.get("/keys/key-7").text()).isEqualTo("value-7");
        assertThat(node.get("/health").text()).contains("do not restart it");

        assertThat(node.post("/admin/snapshot", "").text()).contains("no snapshot was created");
        assertThat(node.get("/keys/key-7").text()).isEqualTo("value-7");

        // Without its directory, the WAL cannot start a new segment, so the deletes fill the last one.
        node.wipe();
        String key = "x".repeat(1000);
        int deletes = 0;
        while (node.delete(key).status() == 204) {
            assertThat(++deletes).as("deletes in one segment").isLessThan(100);
        }
        node.await("stops its engine", SOON, () -> node.get("/health").text().contains("kv get --stale"));
        assertThat(node.get("/keys/key-7?consistency=stale").text()).isEqualTo("value-7");
        assertThat(node.json("/keys?limit=1000&prefix=key-&consistency=stale").path("keys"))
                .hasSize(100);
        assertThat(node.terminate()).isZero();
    }

    /** The two survivors must elect a leader although they cannot persist their votes. */
    @Test
    @Tag("weekly-processes")
    void shouldSurviveElectionWhenOpenFilesAreTheLastCopies() throws IOException {
        cluster.voters(3);
        TestNode leader = cluster.awaitLeader();
        assertThat(leader.put("kept", "1").status()).isEqualTo(201);
        List<TestNode> others =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        for (TestNode node : others) {
            deleteFilesOf(node);
        }
        awaitFilesMissing(others.get(0));
        awaitFilesMissing(others.get(1));

        leader.kill9();

        Await.that("one of them leads", SOON, () -> others.stream().anyMatch(DeletedFilesIT::leads));
        assertThat(others.get(0).getServed("/keys/kept").text()).isEqualTo("1");
        assertThat(cluster.alive()).hasSize(2);
    }

    /** Either node could leave alone, but the cluster would lose its quorum if both did. */
    @Test
    @Tag("weekly-processes")
    void shouldStayInClusterWhenTwoOfThreeNodesLoseTheirFiles() throws IOException {
        List<TestNode> nodes = cluster.voters(3);
        try (Writer writer = Writer.start(cluster, 2)) {
            writer.awaitMore(100);
            deleteFilesOf(nodes.get(1));
            deleteFilesOf(nodes.get(2));

            awaitFilesMissing(nodes.get(1));
            awaitFilesMissing(nodes.get(2));
            Await.that("refusal", SOON, () -> nodes.get(0).put("more", "1").status() == 507);
            writer.close();
            writer.verify(nodes.get(0));
        }
        assertThat(cluster.alive()).hasSize(3);
    }
}
