package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests how a node shuts down on SIGTERM. */
@Tag("weekly-processes")
class StopIT {
    private static final int EXIT_FORCED = 143;
    private static final Duration SOON = Duration.ofSeconds(60);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    /**
     * The only possible successor is paused, so the first signal leaves the leader waiting for a leadership transfer.
     */
    @Test
    void shouldExitImmediatelyOnSecondSignal() {
        cluster.voters(2);
        TestNode leader = cluster.awaitLeader();
        TestNode other = cluster.nodes().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();

        cluster.shell("kill -STOP " + other.pid() + " && kill -TERM " + leader.pid());
        Await.that(
                "the leader has received the first signal",
                SOON,
                () -> leader.logText().contains("agent stopping"));
        cluster.shell("kill -TERM " + leader.pid());

        assertThat(leader.awaitExit()).isEqualTo(EXIT_FORCED);
        assertThat(leader.logText())
                .contains("stopping immediately after a second signal")
                .doesNotContain("agent stopped");
    }
}
