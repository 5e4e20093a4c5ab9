package io.raftkv.it.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.DirectoryTree;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Corrupts the disk of one of three voters while that voter is down and the others continue. The voter must catch up
 * with the leader or refuse to start, and every serving node must return all acknowledged writes. A node that refuses
 * is either replaced, as its remedy advises, or gets its intact data directory back.
 */
@Tag("weekly-processes")
@Tag("seeded")
class ClusterMemberDamageIT {
    private static final Duration SOON = Duration.ofSeconds(90);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final Map<String, Long> acknowledged = new TreeMap<>();
    private int replaced;
    private int recovered;
    private int restored;

    @Test
    void shouldKeepAcknowledgedStateOnEveryServingNode() throws IOException {
        cluster.configureNewNodes(node -> node.set("wal.segment_size", "64KiB"));
        List<TestNode> nodes = cluster.voters(3);
        write(nodes.get(0), 60);
        for (TestNode node : nodes) {
            assertThat(node.post("/admin/snapshot", "").status()).isEqualTo(200);
        }
        write(nodes.get(0), 40);
        Campaign.of("one of three damaged", 6, 500)
                .forEachSeed(
                        () -> recovered > 0 && replaced > 0, seed -> damageOne(DiskDamage.random(seed), (int) seed));
        System.out.printf(
                "one of three damaged: %d recovered, %d refused and were replaced, %d refused and were restored%n",
                recovered, replaced, restored);
        assertThat(recovered).as("nodes that recovered").isPositive();
        assertThat(replaced).as("nodes that refused to start and were replaced").isPositive();
    }

    private void damageOne(Random random, int round) throws IOException {
        List<TestNode> nodes = cluster.nodes();
        TestNode damaged = nodes.get(Math.floorMod(round, 3));
        TestNode other = nodes.get(Math.floorMod(round + 1, 3));
        damaged.kill9();
        Path intactCopy = damaged.data().resolveSibling("kept");
        DirectoryTree.delete(intactCopy);
        cluster.shell("cp -a " + damaged.data() + " " + intactCopy);
        cluster.awaitLeader();
        write(other, 3);
        DiskDamage damage = DiskDamage.of(damaged.data(), random);
        damage.apply();
        if (DamagedNodeStartup.serves(damaged, damage)) {
            recovered++;
        } else if ((replaced + restored) % 3 == 0) {
            replaced++;
            replace(damaged, other);
        } else {
            // The refused start did not report its boot counter to any member, so the intact copy is not stale.
            restored++;
            DirectoryTree.delete(damaged.data());
            cluster.shell("cp -a " + intactCopy + " " + damaged.data());
            damaged.start();
        }
        write(damaged, 1);
        for (TestNode node : nodes) {
            requireAcknowledged(node, damage);
        }
    }

    /** Follows the remedy in the refusal: removes the member, wipes it and lets it rejoin. */
    private void replace(TestNode node, TestNode other) throws IOException {
        TestResponse removed = other.post("/cluster/remove", "{\"node_id\":\"" + node.id() + "\"}");
        assertThat(removed.status()).as(removed.toString()).isEqualTo(200);
        TestResponse joined = other.post(
                "/cluster/join",
                "{\"node_id\":\"" + node.id() + "\",\"addr\":\"" + node.raftAddress() + "\",\"http\":\"" + node.url("")
                        + "\"}");
        assertThat(joined.status()).as(joined.toString()).isEqualTo(200);
        node.wipe()
                .set("raft.bootstrap", null)
                .set("raft.join_addr", other.url("/cluster/join"))
                .start();
        cluster.awaitVoters(3);
        cluster.awaitReady(node);
        // Create a snapshot, so that later rounds can corrupt it.
        assertThat(node.post("/admin/snapshot", "").status()).isEqualTo(200);
    }

    private void write(TestNode node, int count) {
        for (int i = 0; i < count; i++) {
            String key = "key" + acknowledged.size() % 40 + "/" + i % 7;
            long revision = Await.until("a write through " + node.id(), SOON, () -> {
                TestResponse response = node.put(key, key + "=" + "x".repeat(1200));
                return response.status() == 201 ? response.revision() : null;
            });
            acknowledged.put(key, revision);
        }
    }

    private void requireAcknowledged(TestNode node, DiskDamage damage) {
        cluster.awaitReady(node);
        Await.that(
                damage + ": the acknowledged state at " + node.id() + ", see " + node.log(),
                SOON,
                () -> revisions(node).equals(acknowledged));
    }

    private static Map<String, Long> revisions(TestNode node) throws IOException {
        Map<String, Long> revisions = new TreeMap<>();
        TestResponse response = node.get("/keys?values=true&limit=10000&consistency=stale");
        response.json().path("keys").forEach(entry -> {
            String key = entry.path("key").asText();
            assertThat(entry.path("value").asText()).startsWith(key + "=").hasSize(key.length() + 1201);
            revisions.put(key, entry.path("revision").asLong());
        });
        return revisions;
    }
}
