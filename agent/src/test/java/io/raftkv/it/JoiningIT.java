package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.it.cluster.Writer;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests how a new node joins a cluster and catches up. */
@Tag("weekly-processes")
class JoiningIT {
    private static final Duration SOON = Duration.ofSeconds(90);

    private static final int VALUES = 30;
    private static final int VALUE_BYTES = 64 << 10;
    private static final int LARGE_VALUES = 150;
    private static final int LARGE_BYTES = 1_000_000;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldReportJoiningUntilAdmitted() throws IOException {
        TestNode first = cluster.newNode("node1").set("raft.bootstrap", "true");
        TestNode second = cluster.joining("node2", first).launch();
        Await.that(
                "node2 says that it is joining",
                SOON,
                () -> second.get("/health").status() == 503
                        && second.json("/health").path("status").asText().equals("joining"));
        assertThat(second.put("a", "1").code()).isEqualTo("NOT_READY");

        first.start();

        cluster.awaitVoters(2);
        assertThat(second.get("/health").status()).isEqualTo(200);
    }

    /** The leader's snapshot threshold is reached many times during the transfer, which must not restart each time. */
    @Test
    void shouldCatchUpUnderLoadDespiteSlowSnapshotTransfer() throws IOException {
        cluster.configureNewNodes(node -> node.set("storage.snapshot_every", "50")
                .set("storage.snapshot_min_interval", "1s")
                .set("wal.segment_size", "256KiB")
                .set("wal.compaction_margin", "0")
                .set("raft.snapshot_bandwidth", "512KiB"));
        TestNode first = cluster.voters(1).get(0);
        byte[] value = new byte[VALUE_BYTES];
        for (int i = 0; i < VALUES; i++) {
            new Random(i).nextBytes(value);
            assertThat(first.put("large/" + i, HexFormat.of().formatHex(value)).status())
                    .isEqualTo(201);
        }
        assertThat(first.post("/admin/snapshot", "").status()).isEqualTo(200);
        try (Writer writer = Writer.start(cluster, 2)) {
            writer.awaitMore(200);
            TestNode second = cluster.joining("node2", first).start();
            cluster.awaitVoters(2);
            writer.close();
            cluster.awaitReady(second);
            writer.verify(second);
        }
    }

    /** The log is larger than either node's heap, and each entry needs its own message. */
    @Test
    void shouldCatchUpFromALogOfLargeValues() throws IOException {
        TestNode first = cluster.voters(1).get(0);
        String value = "x".repeat(LARGE_BYTES);
        for (int i = 0; i < LARGE_VALUES; i++) {
            assertThat(first.put("large/" + i % 10, value).status()).isEqualTo(201);
        }

        TestNode second = cluster.joining("node2", first).start();

        cluster.awaitVoters(2);
        cluster.awaitReady(second);
        assertThat(second.get("/keys/large/0").text()).isEqualTo(value);
    }

    @Test
    void shouldRejectNodeFromAnotherClusterWithReason() throws IOException {
        TestNode first = cluster.newNode("node1").set("raft.bootstrap", "true").start();
        TestNode other = cluster.newNode("node9").set("raft.bootstrap", "true").start();
        cluster.awaitReady(first);
        cluster.awaitReady(other);
        assertThat(other.put("a", "1").status()).isEqualTo(201);

        TestResponse running = first.post(
                "/cluster/join",
                "{\"node_id\":\"node9\",\"addr\":\"" + other.raftAddress() + "\",\"http\":\"" + other.url("") + "\"}");
        assertThat(running.status()).isEqualTo(409);
        assertThat(running.text()).contains("wrong cluster");
        TestResponse unnamed =
                first.post("/cluster/join", "{\"node_id\":\"node9\",\"addr\":\"" + other.raftAddress() + "\"}");
        assertThat(unnamed.status()).isEqualTo(409);
        assertThat(unnamed.text()).contains("member of another cluster", "--http");

        assertThat(other.post("/admin/snapshot", "").status()).isEqualTo(200);
        other.terminate();
        cluster.shell("rm -rf " + other.data() + "/raft");
        other.set("raft.bootstrap", null).set("raft.join_addr", first.url("")).launch();
        assertThat(other.awaitExit()).isNotZero();
        assertThat(other.logTail()).contains("wrong cluster").contains("move its data directory away");
        assertThat(first.json("/cluster/nodes").path("count").asInt()).isEqualTo(1);
    }
}
