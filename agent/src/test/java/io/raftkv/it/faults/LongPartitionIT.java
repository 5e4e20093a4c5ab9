package io.raftkv.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that a node's recovery time does not depend on the length of a partition. TCP retransmits with exponential
 * backoff, so a connection that survives a partition can stall for as long again after the partition heals.
 */
@Tag("weekly-processes")
class LongPartitionIT {
    /** Heals after TCP's seventh retransmission, at 25 to 33 s, and long before the eighth, at 51 to 66 s. */
    private static final Duration PARTITION_DURATION = Duration.ofMillis(34_500);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldRespondSoonAfterLongPartitionHeals() throws IOException {
        try (NodeNetwork network = FaultCluster.network(3)) {
            FaultCluster.start(cluster, network);
            TestNode isolated = cluster.awaitFollower();
            network.ids().stream()
                    .filter(id -> !id.equals(isolated.id()))
                    .forEach(other -> network.cutBothWays(isolated.id(), other));
            network.apply();
            for (long end = System.nanoTime() + PARTITION_DURATION.toNanos(); System.nanoTime() < end; ) {
                assertThat(serves(isolated)).isFalse();
            }

            network.heal();
            long healed = System.nanoTime();
            while (!serves(isolated)) {
                assertThat(Duration.ofNanos(System.nanoTime() - healed)).isLessThan(RESPONSE_TIMEOUT);
            }
            System.out.printf(
                    "partitioned for %d ms, served again %d ms later%n",
                    PARTITION_DURATION.toMillis(),
                    Duration.ofNanos(System.nanoTime() - healed).toMillis());
            cluster.startOver();
        }
    }

    private static boolean serves(TestNode node) {
        try {
            TestResponse read = Http.send(TIMEOUT, "GET", node.url("/keys/key"), null);
            return read.status() == 404
                    && Http.send(TIMEOUT, "DELETE", node.url("/keys/key"), null).status() == 204;
        } catch (IOException noResponse) {
            return false;
        }
    }
}
