package io.raftkv.it.faults;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.clients.VerifiedClients;
import io.raftkv.it.cluster.TestCluster;
import java.net.URI;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that client histories are linearizable under kills, pauses, partitions, packet loss and operator procedures.
 * Watchers must miss no change, nothing may expire early, and no lock may have two holders. Afterward, every node must
 * respond and all replicas must be equal.
 */
@Tag("seeded")
class LinearizabilityIT {
    /** Together with the faults of {@link FiveNodeLinearizabilityIT}, this covers every kind of fault once. */
    static final int FAULTS = Campaign.scaled(11, 16);

    private static final int ETCD_PORT = 2379;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldStayLinearizableWithThreeNodes() {
        cluster.configureNewNodes(
                node -> node.set("etcd.addr", URI.create(node.url("")).getHost() + ":" + ETCD_PORT));
        Campaign.of("faults on three nodes", 1, 10)
                .forEachSeed(seed -> VerifiedClusterRun.run(
                        cluster,
                        3,
                        seed,
                        Campaign.scaled(3_000, 11_000),
                        network -> new Nemesis(cluster, network, seed, 0).run(FAULTS),
                        () -> VerifiedClients.startOnAllApis(cluster.nodes(), ETCD_PORT, seed)));
    }

    /** A swap exchanges the roles of a voter and a spare nonvoter. */
    @Test
    @Tag("release-processes")
    void shouldStayLinearizableIfTheLeaderIsKilledAtEachStepOfASwap() {
        Campaign.of("swaps with a spare", 1, 10)
                .forEachSeed(seed -> VerifiedClusterRun.run(cluster, 4, seed, 1_000, network -> {
                    SwapInterrupter swaps = new SwapInterrupter(cluster, network, new Random(seed));
                    swaps.addSpare();
                    return swaps.run();
                }));
    }
}
