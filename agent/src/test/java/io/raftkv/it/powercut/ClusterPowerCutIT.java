package io.raftkv.it.powercut;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.disk.LoopDisks;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Like {@link PowerCutIT}, for three voters that lose power together or one at a time. It is a separate class so that
 * both can run in parallel.
 */
@Tag("seeded")
class ClusterPowerCutIT {
    @RegisterExtension
    @Order(1)
    final TestCluster cluster = new TestCluster();

    @RegisterExtension
    @Order(2)
    final LoopDisks disks = new LoopDisks(cluster);

    private final PowerCuts power = new PowerCuts(cluster, disks);

    @Test
    void shouldKeepEveryAcknowledgedWriteWhenAllNodesOrOneLosePower() throws IOException {
        power.configureNewNodes();
        cluster.voters(3);
        Campaign.of("power cuts of a whole cluster", 2, 120)
                .forEachSeed(seed -> power.cut(new Random(seed), cluster.nodes(), 1));

        // A node must have kept its votes and acknowledged entries, because the next cut may hit another node.
        Campaign.of("power cuts of one member", 2, 80).forEachSeed(seed -> {
            Random random = new Random(seed);
            TestNode leader = cluster.awaitLeader();
            TestNode chosen = random.nextBoolean() ? leader : cluster.awaitFollower();
            power.cut(random, List.of(chosen), 30);
        });
        power.verifyAll();
    }
}
