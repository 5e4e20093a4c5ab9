package io.raftkv.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster reports disks whose fsyncs hang, serves without them where it can, and recovers without a restart. */
final class StalledDiskIT {
    private static final Duration SOON = Duration.ofSeconds(60);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldReplaceAStalledLeaderAndOutlastAStallOfAllDisks() throws IOException {
        cluster.configureNewNodes(node -> DiskProbe.on(node.set("limits.request_timeout", "3s")));
        cluster.voters(3);
        TestNode stalled = cluster.awaitLeader();
        TestNode other = cluster.awaitFollower();

        stall(stalled);
        Await.that("a write", SOON, () -> other.put("before", "x").status() == 201);
        Await.that(
                "another leader",
                SOON,
                () -> !List.of("", stalled.id())
                        .contains(other.json("/cluster/leader").path("leader").asText()));
        TestNode leader =
                cluster.node(other.json("/cluster/leader").path("leader").asText());
        Await.that("a write", SOON, () -> leader.put("during", "x").status() == 201);
        assertThat(stalled.get("/health").text())
                .contains("DISK_STALLED", stalled.data().toString(), "\"votes\":false");
        assertThat(stalled.get("/ready").status()).isEqualTo(503);
        Await.that(
                "no fault tolerance",
                SOON,
                () -> leader.json("/stats").at("/raft/tolerates").asInt() == 0);

        cluster.nodes().forEach(StalledDiskIT::stall);
        assertThat(leader.put("unknown", "x").status()).isIn(503, 504);
        Await.that("a report", SOON, () -> leader.get("/health").text().matches("(?s).*(NO_PROGRESS|NO_LEADER).*"));

        cluster.nodes().forEach(node -> DiskProbe.on(node).repair());
        for (TestNode node : cluster.nodes()) {
            node.await("a write", SOON, () -> node.put("after", "x").status() == 201);
            node.await(
                    "health",
                    SOON,
                    () -> node.json("/health").path("status").asText().equals("healthy"));
            assertThat(node.getServed("/keys/before").text()).isEqualTo("x");
            assertThat(node.getServed("/keys/during").text()).isEqualTo("x");
        }
    }

    private static void stall(TestNode node) {
        DiskProbe.on(node).failAlways(DiskProbe.Fault.STALL, "*");
    }
}
