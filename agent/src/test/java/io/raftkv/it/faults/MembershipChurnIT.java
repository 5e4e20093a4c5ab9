package io.raftkv.it.faults;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.clients.VerifiedClients;
import io.raftkv.it.cluster.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a cluster stays linearizable and keeps its quorum while members change under kills and partitions. */
@Tag("weekly-processes")
@Tag("seeded")
class MembershipChurnIT {
    private static final int NODES = 5;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldStayLinearizableWhileMembershipChangesUnderFaults() {
        Campaign.of("members change under faults", 1, 1)
                .forEachSeed(seed -> VerifiedClusterRun.run(
                        cluster,
                        NODES,
                        seed,
                        Campaign.scaled(500, 50_000),
                        VerifiedClients.QUIET,
                        network -> new MembershipChurn(cluster, network, seed).run(Campaign.scaled(6, 100))));
    }
}
