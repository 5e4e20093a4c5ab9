package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHash;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.LocalDisk;
import io.raftkv.http.RawClient;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.node.bootstrap.SnapshotOrigin;
import io.raftkv.node.bootstrap.SnapshotPublisher;
import io.raftkv.rocks.RebuildableKeySpace;
import io.raftkv.rocks.RocksOptions;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.StoredValue;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Running replicas compare their state hashes. Equal replicas must never raise an alarm, and a divergent replica must
 * be detected and stop serving.
 */
final class ReplicaHashIT {
    private static final String HASH_EVERY_20_ENTRIES = TestNode.JAVA_OPTS + " -Draftkv.stateHashInterval=20";
    private static final Duration SOON = Duration.ofSeconds(60);
    /** Members exchange their hashes in hellos, which test nodes send every second. */
    private static final Duration TWO_HELLOS = Duration.ofSeconds(3);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private int written;

    @Test
    void shouldDetectOnlyTheDivergentReplica() throws IOException {
        TestNode first = startAndAwaitReady(cluster.newNode("node1").set("raft.bootstrap", "true"));
        for (String id : List.of("node2", "node3")) {
            startAndAwaitReady(cluster.joining(id, first));
        }
        cluster.awaitVoters(3);
        write(150);
        TestNode third = cluster.awaitFollower();
        assertThat(third.post("/admin/snapshot", "").status()).isEqualTo(200);
        third.kill9();
        write(80);
        startAndAwaitReady(third);
        startAndAwaitReady(cluster.joining("node4", first));
        cluster.awaitVoters(4);
        // Keep writing, so that the members compare hashes while they are at different indexes.
        for (long end = System.nanoTime() + TWO_HELLOS.toNanos(); System.nanoTime() < end; ) {
            write(5);
        }
        assertThat(first.post("/cluster/remove", "{\"node_id\":\"node4\"}").status())
                .isEqualTo(200);
        cluster.node("node4").terminate();
        for (TestNode node : cluster.alive()) {
            Await.that(
                    node.id() + " has compared",
                    SOON,
                    () -> metric(node, "raftkv_replica_divergence").equals("0"));
            assertThat(node.logText()).doesNotContain("replicas differ");
        }

        assertThat(third.post("/admin/snapshot", "").status()).isEqualTo(200);
        third.terminate();
        makeSnapshotDiverge(third.data());
        // The node may never become ready, because replicated node events alone can trigger the next comparison.
        int etcdPort = FreePorts.next();
        third.set("etcd.addr", "127.0.0.1:" + etcdPort).start();
        write(100);

        Await.that(third.id() + " says that it differs", SOON, () -> {
            write(1);
            return third.get("/health").text().contains("has different data from the majority");
        });
        assertThat(third.get("/keys/key0?consistency=stale").status()).isEqualTo(503);
        assertThat(third.logText()).contains("replicas differ");
        Await.that(
                "the etcd port is closed",
                SOON,
                () -> catchThrowable(() -> RawClient.connect(etcdPort).close()) instanceof ConnectException);
        assertThat(metric(third, "raftkv_replica_divergence")).isEqualTo("1");
        for (TestNode node : cluster.alive()) {
            if (node != third) {
                Await.that(
                        node.id() + " raises the alarm",
                        SOON,
                        () -> node.get("/health").text().contains(third.id()));
                assertThat(node.get("/keys/key0").status()).isEqualTo(200);
                Await.that(
                        node.id() + " does not say that it differs",
                        SOON,
                        () -> metric(node, "raftkv_replica_divergence").equals("0"));
            }
        }
        write(20);
    }

    private TestNode startAndAwaitReady(TestNode node) {
        node.setEnvironment("JAVA_OPTS", HASH_EVERY_20_ENTRIES).start();
        cluster.awaitReady(node);
        return node;
    }

    private void write(int count) throws IOException {
        // awaitLeader needs all nodes to agree on the leader, but a divergent replica reports none.
        TestNode leader = Await.until("a leader that serves", SOON, () -> {
            for (TestNode node : cluster.alive()) {
                boolean leads =
                        node.json("/cluster/leader").path("state").asText().equals("Leader");
                if (leads && node.get("/ready").status() == 200) {
                    return node;
                }
            }
            return null;
        });
        for (int i = 0; i < count; i++) {
            assertThat(leader.put("key" + written++ % 50, "value" + i).status()).isBetween(200, 201);
        }
    }

    private static String metric(TestNode node, String name) throws IOException {
        return node.get("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1).replaceAll("\\.0$", ""))
                .findFirst()
                .orElse("");
    }

    /**
     * Rewrites a stopped node's newest snapshot as if an entry had been applied incorrectly: one value and the state
     * hash differ. The snapshot still passes validation, so the node starts from it.
     */
    private static void makeSnapshotDiverge(Path data) throws IOException {
        LocalDisk disk = new LocalDisk();
        SnapshotStore store = new SnapshotStore(disk, data);
        PublishedSnapshot newest = store.newest().orElseThrow();
        SnapshotManifest manifest = newest.manifest();
        Path scratch = data.resolveSibling("scratch");
        try (RebuildableKeySpace state = RebuildableKeySpace.of(
                disk, scratch, RocksOptions.ofBudget(8 << 20), SnapshotPublisher.source(newest))) {
            StateHeader header = state.header();
            ChangeSet changeSet = new ChangeSet();
            changeSet.put(KeyNamespace.DATA, Bytes.utf8("key0"), new StoredValue(1, Bytes.utf8("wrong")));
            StateHash wrong = header.hash().plus(new StateHash(1, 1));
            state.commit(
                    changeSet,
                    new StateHeader(
                            header.applied(),
                            header.revision(),
                            header.stampMillis(),
                            header.epoch(),
                            header.keyCount(),
                            header.dataBytes(),
                            wrong));
            disk.deleteTree(newest.directory());
            new SnapshotPublisher(disk, store)
                    .create(
                            state,
                            new SnapshotOrigin(
                                    manifest.clusterId(),
                                    manifest.epoch(),
                                    manifest.createdBy(),
                                    reader -> manifest.members()));
        }
        disk.deleteTree(scratch);
    }
}
