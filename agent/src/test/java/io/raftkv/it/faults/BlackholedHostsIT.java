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
 * After a power cut a majority comes back, and the hosts of the others do not: nobody refuses a connection there,
 * nobody answers at all. A candidate dials all voters one after the other while its time runs.
 */
@Tag("weekly-processes")
class BlackholedHostsIT {
    /** A few elections; candidates that wait for dark hosts need 20 to 80 s. */
    private static final Duration LEADER_WITHIN = Duration.ofSeconds(15);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldElectLeaderWhenBlackholedHostsAreDialedFirst() throws IOException {
        try (NodeNetwork network = FaultCluster.network(5)) {
            FaultCluster.start(cluster, network);
            cluster.nodes().forEach(TestNode::kill9);
            List<String> dialled = DialOrder.of(
                    cluster.nodes().stream().map(TestNode::raftAddress).toList());
            List<TestNode> gone = cluster.nodes().stream()
                    .filter(node -> dialled.indexOf(node.raftAddress()) < 2)
                    .toList();
            List<TestNode> back = cluster.nodes().stream()
                    .filter(node -> !gone.contains(node))
                    .toList();
            gone.forEach(dark -> back.forEach(node -> network.cutBothWays(dark.id(), node.id())));
            network.apply();

            back.forEach(TestNode::start);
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
