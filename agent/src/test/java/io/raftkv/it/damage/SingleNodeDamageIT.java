package io.raftkv.it.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.DirectoryTree;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Starts a standalone agent on a damaged disk. The agent must serve all acknowledged writes, except for a torn tail, or
 * exit with code 1 and a one-line remedy. {@code offline check} must predict the outcome.
 */
@Tag("seeded")
class SingleNodeDamageIT {
    private static final int CHECK_TOLERABLE_CORRUPTION = 10;
    private static final int CHECK_FATAL_CORRUPTION = 11;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    /** The expected key-value contents after each write. */
    private final List<String> contents = new ArrayList<>();

    @Test
    void shouldServeAcknowledgedWritesOrRefuseToStart() throws IOException {
        TestNode node = cluster.newNode("node1")
                .set("raft.enabled", "false")
                .set("wal.segment_size", "64KiB")
                .start();
        cluster.awaitReady(node);
        contents.add(DamagedNodeStartup.content(node));
        write(node, 40);
        assertThat(node.post("/admin/snapshot", "").status()).isEqualTo(200);
        write(node, 40);
        assertThat(node.post("/admin/snapshot", "").status()).isEqualTo(200);
        write(node, 30);
        node.kill9();
        Path intactCopy = node.data().resolveSibling("whole");
        cluster.shell("cp -a " + node.data() + " " + intactCopy);
        int[] served = new int[2];
        Campaign.of("a damaged standalone node", 4, 300).forEachSeed(() -> served[0] > 0 && served[1] > 0, seed -> {
            DirectoryTree.delete(node.data());
            cluster.shell("cp -a " + intactCopy + " " + node.data());
            DiskDamage damage = DiskDamage.of(node.data(), DiskDamage.random(seed));
            damage.apply();
            served[startAndVerify(node, damage) ? 1 : 0]++;
        });
        System.out.println(
                "a damaged standalone node: " + served[1] + " times served, " + served[0] + " times refused");
        assertThat(served[0]).as("refused").isPositive();
        assertThat(served[1]).as("served").isPositive();
    }

    private boolean startAndVerify(TestNode node, DiskDamage damage) throws IOException {
        TestNode.Offline check = node.offline("check");
        boolean serves = DamagedNodeStartup.serves(node, damage);
        if (!serves) {
            assertThat(check.exitCode())
                    .as("%s: offline check printed %s", damage, check.text())
                    .isEqualTo(CHECK_FATAL_CORRUPTION);
            return false;
        }
        assertThat(check.exitCode())
                .as("%s: offline check printed %s", damage, check.text())
                .isIn(0, CHECK_TOLERABLE_CORRUPTION);
        int written = contents.indexOf(DamagedNodeStartup.content(node));
        assertThat(written)
                .as("%s: the contents match a prefix of the writes", damage)
                .isNotNegative();
        if (!damage.mayLoseTail()) {
            assertThat(written).as("%s: nothing is lost", damage).isEqualTo(contents.size() - 1);
        }
        node.kill9();
        return true;
    }

    private void write(TestNode node, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            String key = "key" + contents.size() % 25;
            TestResponse response = node.put(key, contents.size() + "-" + "x".repeat(1500));
            assertThat(response.status()).as(response.toString()).isEqualTo(201);
            contents.add(DamagedNodeStartup.content(node));
        }
    }
}
