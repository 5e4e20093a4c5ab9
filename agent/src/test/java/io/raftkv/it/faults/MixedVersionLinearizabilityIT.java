package io.raftkv.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.clients.VerifiedClients;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.released.ReleasedAgent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks the clients' history under faults while one of three members runs an earlier release. Each version leads at
 * least once.
 */
@Tag("release-processes")
@Tag("seeded")
class MixedVersionLinearizabilityIT {
    private static final int FAULTS_PER_LEADER = Campaign.scaled(1, 8);
    private static final Pattern BATCH_SERVED = Pattern.compile("route=\"/cluster/forward\",status=\"2xx\"} [1-9]");

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldStayLinearizableWhicheverVersionLeads() {
        ReleasedAgent release = ReleasedAgent.latest();
        Path released = release.program();
        Campaign.of("faults on mixed versions", 1, 5).forEachSeed(seed -> {
            cluster.configureNewNodes(node -> {
                if (node.id().equals("node1")) {
                    node.running(released);
                }
            });
            VerifiedClusterRun.run(
                    cluster,
                    3,
                    seed,
                    3_000,
                    network -> injectFaults(release, network, seed),
                    () -> VerifiedClients.startBatching(cluster.nodes(), seed));
        });
    }

    private String injectFaults(ReleasedAgent release, NodeNetwork network, long seed) throws IOException {
        assertThat(cluster.node("node1").json("/version").path("version").asText())
                .isEqualTo(release.version());
        Nemesis nemesis = new Nemesis(cluster, network, seed, 0);
        Operator operator = new Operator(cluster, new Random(seed));
        operator.transferLeadershipTo(cluster.node("node1"));
        nemesis.run(FAULTS_PER_LEADER);
        operator.transferLeadershipTo(cluster.node("node2"));

        Await.that(
                "the new version serves a batch",
                Duration.ofMinutes(1),
                () -> BATCH_SERVED
                        .matcher(cluster.node("node2").getServed("/metrics").text())
                        .find());

        return nemesis.run(FAULTS_PER_LEADER);
    }
}
