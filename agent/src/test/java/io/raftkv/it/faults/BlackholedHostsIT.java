package io.raftkv.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.raft.jraft.DialOrder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Restarts a majority while the other hosts silently drop all packets. A candidate dials the voters in sequence, so
 * waiting for those hosts would use up its election timeout.
 */
@Tag("weekly-processes")
class BlackholedHostsIT {
    /** Allows for a few elections. Candidates that wait for the blackholed hosts need 20 to 80 s. */
    private static final Duration LEADER_WITHIN = Duration.ofSeconds(15);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldElectLeaderWhenBlackholedHostsAreDialedFirst() throws IOException {
        try (NodeNetwork network = FaultCluster.network(5)) {
            FaultCluster.start(cluster, network);
            cluster.nodes().forEach(TestNode::kill9);
            List<String> dialOrder = DialOrder.of(
                    cluster.nodes().stream().map(TestNode::raftAddress).toList());
            List<TestNode> blackholed = cluster.nodes().stream()
                    .filter(node -> dialOrder.indexOf(node.raftAddress()) < 2)
                    .toList();
            List<TestNode> restarted = cluster.nodes().stream()
                    .filter(node -> !blackholed.contains(node))
                    .toList();
            blackholed.forEach(host -> restarted.forEach(node -> network.cutBothWays(host.id(), node.id())));
            network.apply();

            restarted.forEach(TestNode::start);
            long started = System.nanoTime();

            assertThat(cluster.awaitLeader().put("after", "the power cut").status())
                    .isEqualTo(201);
            Duration took = Duration.ofNanos(System.nanoTime() - started);
            System.out.printf("with two dark hosts, a leader after %d ms%n", took.toMillis());
            assertThat(took).isLessThan(LEADER_WITHIN);
            cluster.startOver();
        }
    }
}
