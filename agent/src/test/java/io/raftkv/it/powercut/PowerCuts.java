package io.raftkv.it.powercut;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.Writer;
import io.raftkv.it.disk.LoopDisks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Cuts the power to nodes during writes, segment rollovers, snapshots and startup, and tracks the acknowledged writes.
 */
final class PowerCuts {
    private static final int SIZE_MEBIBYTES = 128;
    private static final Duration SOON = Duration.ofSeconds(60);

    private final TestCluster cluster;
    private final LoopDisks disks;
    private final List<Writer> finishedWriters = new ArrayList<>();

    PowerCuts(TestCluster cluster, LoopDisks disks) {
        this.cluster = cluster;
        this.disks = disks;
    }

    /** Configures the disks and the nodes. Must be called before the first node is created. */
    void configureNewNodes() {
        disks.ofMebibytes(SIZE_MEBIBYTES);
        cluster.configureNewNodes(node -> node.set("wal.segment_size", "128KiB")
                .set("storage.snapshot_every", "500")
                .set("storage.snapshot_min_interval", "1s"));
    }

    /** @param writesDuringOutage the number of writes that the remaining nodes must acknowledge during the outage */
    void cut(Random random, List<TestNode> nodes, int writesDuringOutage) throws IOException {
        try (Writer writer = Writer.start(cluster, 4)) {
            writer.awaitMore(30 + random.nextInt(300));
            if (random.nextInt(3) == 0) {
                snapshotInBackground(nodes.get(0));
            }
            cutPower(nodes);
            if (cluster.alive().size() > 0) {
                writer.awaitMore(writesDuringOutage);
            }
            writer.close();
            nodes.forEach(TestNode::launch);
            if (random.nextInt(4) == 0) {
                // Cut the power again during startup.
                int before = nodes.get(0).logText().length();
                Await.that(
                        "the node has logged its first startup line",
                        SOON,
                        () -> nodes.get(0).logText().length() > before);
                cutPower(nodes);
                nodes.forEach(TestNode::launch);
            }
            nodes.forEach(cluster::awaitReady);
            cluster.awaitLeader();
            for (TestNode node : nodes) {
                writer.verify(node);
            }
            finishedWriters.add(writer);
        }
    }

    private static void snapshotInBackground(TestNode node) {
        Thread thread = new Thread(() -> {
            try {
                node.post("/admin/snapshot", "");
            } catch (IOException interrupted) {
                // The power cut usually interrupts the request.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private void cutPower(List<TestNode> nodes) {
        nodes.forEach(node -> disks.of(node).cutPower());
        nodes.forEach(TestNode::kill9);
        nodes.forEach(node -> disks.of(node).mountAgain());
    }

    /** Checks that every node still has all writes that were acknowledged before any of the power cuts. */
    void verifyAll() throws IOException {
        for (TestNode node : cluster.nodes()) {
            for (Writer writer : finishedWriters) {
                writer.verify(node);
            }
        }
    }
}
