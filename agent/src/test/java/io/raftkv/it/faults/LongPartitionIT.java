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
 * How soon a node answers again does not depend on how long it was cut off. TCP sends lost data again at intervals that
 * double, so a connection that outlives a partition is silent for as long again after it.
 */
@Tag("weekly-processes")
class LongPartitionIT {
    /** After the seventh of TCP's attempts, 25 to 33 s after the cut, and long before the eighth, at 51 to 66 s. */
    private static final Duration CUT_FOR = Duration.ofMillis(34_500);

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldRespondSoonAfterLongPartitionHeals() throws IOException {
        try (NodeNetwork network = FaultCluster.network(3)) {
            FaultCluster.start(cluster, network);
            TestNode cutOff = cluster.awaitFollower();
            network.ids().stream()
                    .filter(id -> !id.equals(cutOff.id()))
                    .forEach(other -> network.cutBothWays(cutOff.id(), other));
            network.apply();
            for (long end = System.nanoTime() + CUT_FOR.toNanos(); System.nanoTime() < end; ) {
                assertThat(answers(cutOff)).isFalse();
            }

            network.heal();
            long healed = System.nanoTime();
            while (!answers(cutOff)) {
                assertThat(Duration.ofNanos(System.nanoTime() - healed)).isLessThan(RESPONSE_TIMEOUT);
            }
            System.out.printf(
                    "cut off for %d ms, answers %d ms later%n",
                    CUT_FOR.toMillis(),
                    Duration.ofNanos(System.nanoTime() - healed).toMillis());
            cluster.startOver();
        }
    }

    private static boolean answers(TestNode node) {
        try {
            TestResponse read = Http.send(TIMEOUT, "GET", node.url("/keys/key"), null);
            return read.status() == 404
                    && Http.send(TIMEOUT, "DELETE", node.url("/keys/key"), null).status() == 204;
        } catch (IOException unanswered) {
            return false;
        }
    }
}
