package io.raftkv.it.powercut;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.disk.LoopDisks;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Repeatedly discards a standalone agent's unsynced data during writes, segment rollovers, snapshots and startup. The
 * agent must restart each time, and have every acknowledged write with its revision.
 */
@Tag("weekly-processes")
@Tag("seeded")
class PowerCutIT {
    @RegisterExtension
    @Order(1)
    final TestCluster cluster = new TestCluster();

    @RegisterExtension
    @Order(2)
    final LoopDisks disks = new LoopDisks(cluster);

    private final PowerCuts power = new PowerCuts(cluster, disks);

    @Test
    void shouldKeepEveryAcknowledgedWriteOnSingleNode() throws IOException {
        power.configureNewNodes();
        cluster.single();
        Campaign.of("power cuts of a lone node", 3, 200)
                .forEachSeed(seed -> power.cut(new Random(seed), cluster.nodes(), 1));
        power.verifyAll();
    }
}
