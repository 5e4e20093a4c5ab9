package io.raftkv.it.faults;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Like {@link LinearizabilityIT}, with five nodes and the faults that the three-node test does not reach. It is a
 * separate class so that both can run in parallel.
 */
@Tag("release-processes")
@Tag("seeded")
class FiveNodeLinearizabilityIT {
    private static final int FAULTS = Campaign.scaled(6, 14);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldStayLinearizableWithFiveNodes() {
        Campaign.of("faults on five nodes", 1, 10)
                .forEachSeed(seed -> VerifiedClusterRun.run(
                        cluster,
                        5,
                        seed,
                        Campaign.scaled(2_000, 9_000),
                        network -> new Nemesis(cluster, network, seed, LinearizabilityIT.FAULTS).run(FAULTS)));
    }
}
