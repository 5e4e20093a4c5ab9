package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node whose data directory contradicts the members' records does not serve, and prints a remedy. */
class FencingIT {
    private static final Duration SOON = Duration.ofSeconds(90);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldNotCreateSecondClusterWhenBootstrapNodeLostItsDisk() throws IOException {
        List<TestNode> nodes = cluster.voters(3);
        TestNode bootstrapNode = nodes.get(0);
        assertThat(bootstrapNode.put("a", "1").status()).isEqualTo(201);
        bootstrapNode.set(
                "raft.join_addr", nodes.get(1).url("") + "," + nodes.get(2).url(""));

        bootstrapNode.kill9();
        bootstrapNode.wipe().launch();

        assertThat(bootstrapNode.awaitExit()).isNotZero();
        assertThat(bootstrapNode.logTail()).contains("still counts").contains("raftkvctl replace node1");
        cluster.awaitLeader();
        assertThat(nodes.get(1).getServed("/keys/a").text()).isEqualTo("1");
    }

    @Test
    @Tag("release-processes")
    void shouldRejectEmptyDataDirectoryWithExistingMemberId() {
        List<TestNode> nodes = cluster.voters(3);
        TestNode third = nodes.get(2);

        third.kill9();
        third.wipe().launch();

        assertThat(third.awaitExit()).isNotZero();
        assertThat(third.logTail()).contains("raftkvctl replace node3");
        cluster.awaitLeader();
    }

    @Test
    @Tag("release-processes")
    void shouldRejectStaleDataDirectory() {
        List<TestNode> nodes = cluster.voters(3);
        TestNode third = nodes.get(2);
        third.terminate();
        cluster.shell("cp -a " + third.data() + " " + third.data() + ".old");
        third.start();
        cluster.awaitReady(third);
        Await.that(
                "a leader has recorded the second start",
                SOON,
                () -> nodes.stream()
                        .anyMatch(node -> node.logText().contains("member record updated node_id=node3 start=2")));
        third.terminate();

        cluster.shell("rm -rf " + third.data() + " && mv " + third.data() + ".old " + third.data());
        third.launch();

        assertThat(third.awaitExit()).isNotZero();
        assertThat(third.logTail()).contains("old copy").contains("raftkvctl replace node3");
        // Every start increments the boot counter that revealed the stale copy, so restarts must not hide it.
        for (int again = 0; again < 3; again++) {
            third.launch();
            assertThat(third.awaitExit()).as("start %s", again).isNotZero();
        }
        nodes.subList(0, 2).forEach(TestNode::terminate);
        third.launch();
        assertThat(third.awaitExit()).as("with all other members down").isNotZero();
    }

    /**
     * The image was taken while the node ran, so its boot counter is current. Only its log reveals it, by being shorter
     * than the members have recorded. The lagging member lacks an acknowledged write, which would be lost if the two
     * formed a majority.
     */
    @Test
    void shouldLoseNoWritesWhenMemberIsRevertedToLiveDiskImage() throws IOException {
        List<TestNode> nodes = cluster.voters(3);
        TestNode first = nodes.get(0);
        TestNode imaged = nodes.get(1);
        TestNode lagging = nodes.get(2);
        assertThat(first.put("before", "1").status()).isEqualTo(201);
        Await.that("node3 has recorded a match index for node2", SOON, () -> recordedIndex(imaged, lagging) > 0);
        cluster.shell("cp -a " + imaged.data() + " " + imaged.data() + ".image");
        long imageEnd = lastIndex(imaged);
        assertThat(first.put("after", "2").status()).isEqualTo(201);
        Await.that(
                "node3 has recorded a match index beyond the image",
                SOON,
                () -> recordedIndex(imaged, lagging) > imageEnd);
        // A follower may apply an entry before it has written it.
        long applied = lagging.json("/admin/hash").path("index").asLong();
        lagging.await("has written the applied entries", SOON, () -> lastIndex(lagging) >= applied);
        lagging.kill9();
        assertThat(first.put("last", "3").status()).isEqualTo(201);

        imaged.kill9();
        cluster.shell("rm -rf " + imaged.data() + " && mv " + imaged.data() + ".image " + imaged.data());
        first.kill9();
        imaged.launch().awaitStarted();
        lagging.start();

        imaged.await(
                "refuses to serve", SOON, () -> imaged.put("new", "4").text().contains("old copy"));
        assertThat(lagging.get("/keys/last").status())
                .as("the acknowledged key is not reported as absent")
                .isEqualTo(503);
        imaged.terminate();
        imaged.launch();
        assertThat(imaged.awaitExit()).isNotZero();
        assertThat(imaged.logTail()).contains("old copy").contains("raftkvctl replace node2");
        first.start();
        cluster.awaitReady(first);
        assertThat(lagging.getServed("/keys/last").text()).isEqualTo("3");
    }

    static long lastIndex(TestNode node) throws IOException {
        return node.json("/admin/wal").path("last_index").asLong();
    }

    /** Returns the member's match index in the witness's records. */
    static long recordedIndex(TestNode member, TestNode witness) throws IOException {
        JsonNode version = member.json("/version");
        String hello = "{\"node_id\":\"" + member.id() + "\",\"cluster_id\":\""
                + version.path("cluster_id").asText() + "\",\"epoch\":1,\"state\":\"Starting\",\"address\":\""
                + member.raftAddress() + "\"}";
        return Json.mapper()
                .readTree(witness.post("/cluster/hello", hello).text())
                .at("/you/reached/index")
                .asLong();
    }

    @Test
    @Tag("release-processes")
    void shouldFenceNodesFromPreviousEpoch() throws IOException {
        List<TestNode> nodes = cluster.voters(3);
        assertThat(nodes.get(0).put("a", "1").status()).isEqualTo(201);
        Await.that(
                "node1 has applied the write",
                SOON,
                () -> nodes.get(0).get("/keys/a?consistency=stale").text().equals("1"));
        assertThat(nodes.get(0).post("/admin/snapshot", "").status()).isEqualTo(200);
        nodes.forEach(TestNode::terminate);

        TestNode bootstrapNode = nodes.get(0);
        // Bootstrapping from the snapshot alone is a restore, which starts a new epoch.
        cluster.shell("rm -rf " + bootstrapNode.data() + "/raft " + bootstrapNode.data() + "/*.wal");
        bootstrapNode.start();
        cluster.awaitReady(bootstrapNode);
        assertThat(bootstrapNode.put("b", "2").status()).isEqualTo(201);
        nodes.get(1).start();
        nodes.get(2).start();

        for (TestNode old : List.of(nodes.get(1), nodes.get(2))) {
            Await.that(
                    old.id() + " says that it was superseded",
                    SOON,
                    () -> old.put("c", "3").code().equals("SUPERSEDED"));
            assertThat(old.get("/keys/a").code()).isEqualTo("SUPERSEDED");
            assertThat(old.json("/health").path("status").asText()).isEqualTo("degraded");
            old.terminate();
            old.start();
            assertThat(old.put("c", "3").code()).isEqualTo("SUPERSEDED");
        }
        assertThat(bootstrapNode.get("/keys/b").text()).isEqualTo("2");
    }

    @Test
    @Tag("release-processes")
    void shouldNotBeFencedByUnauthenticatedClient() throws IOException {
        List<TestNode> nodes = cluster.voters(3);
        for (TestNode node : nodes) {
            String id = node.json("/version").path("cluster_id").asText();
            for (String name : List.of("node1", "node2", "node3", "stranger")) {
                String forged = "{\"node_id\":\"" + name + "\",\"cluster_id\":\"" + id + "\",\"epoch\":99,"
                        + "\"state\":\"Leader\",\"boot_id\":9000000000000000,\"http\":\"http://127.0.0.2:1\","
                        + "\"instance_id\":\"x\",\"address\":\"127.0.0.2:1\"}";
                assertThat(node.post("/cluster/hello", forged).status()).isEqualTo(200);
            }
        }

        for (TestNode node : nodes) {
            assertThat(node.put(node.id(), "1").status()).isEqualTo(201);
            node.terminate();
            node.start();
            cluster.awaitReady(node);
            assertThat(node.json("/health").path("status").asText()).isEqualTo("healthy");
        }
    }
}
