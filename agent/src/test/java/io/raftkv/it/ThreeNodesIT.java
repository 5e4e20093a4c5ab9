package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.Writer;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Kills the nodes of a three-voter cluster, and checks that every ready node has all acknowledged writes. */
class ThreeNodesIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    @Tag("smoke")
    void shouldKeepEveryAcknowledgedWriteWhenTheLeaderAFollowerOrAllAreKilled() throws IOException {
        List<TestNode> nodes = cluster.voters(3);
        try (Writer writer = Writer.start(cluster, 4)) {
            writer.awaitMore(100);
            cluster.awaitLeader().kill9();
            writer.awaitMore(100);
            nodes.stream().filter(node -> !node.isAlive()).forEach(TestNode::start);

            cluster.awaitFollower().kill9();
            writer.awaitMore(100);
            nodes.stream().filter(node -> !node.isAlive()).forEach(TestNode::start);

            writer.awaitMore(100);
            nodes.forEach(TestNode::kill9);
            nodes.forEach(TestNode::launch);
            cluster.awaitLeader();
            writer.awaitMore(100);
            writer.close();
            for (TestNode node : nodes) {
                cluster.awaitReady(node);
                writer.verify(node);
            }
        }
    }

    /** The log has few entries, but they take long to apply. */
    @Test
    void shouldReportReadyOnlyAfterApplyingTheWritesFromBeforeItsStart() throws IOException {
        cluster.voters(3);
        TestNode follower = cluster.awaitFollower();
        TestNode leader = cluster.awaitLeader();
        for (int batch = 0; batch < 100; batch++) {
            assertThat(leader.post("/batch", puts(batch)).status()).isEqualTo(200);
        }
        follower.kill9();
        assertThat(leader.put("last", "1").status()).isEqualTo(201);

        cluster.awaitReady(follower.start());

        assertThat(follower.get("/keys/last?consistency=stale").status()).isEqualTo(200);
    }

    private static String puts(int batch) {
        return IntStream.range(0, 1000)
                .mapToObj(key -> "{\"op\":\"put\",\"key\":\"%d/%d\",\"value\":\"1\"}".formatted(batch, key))
                .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
    }
}
