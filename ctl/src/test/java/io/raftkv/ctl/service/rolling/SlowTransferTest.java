package io.raftkv.ctl.service.rolling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.AwaitVotersStep;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.testing.SimulatedCluster;
import io.raftkv.ctl.testing.SimulatedNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a wait for a node does not time out while its snapshot transfer makes progress. The simulated transfer has
 * six chunks, and takes one and a half times the timeout.
 */
final class SlowTransferTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long CHUNK_BYTES = SimulatedNode.SNAPSHOT_BYTES / 6;

    private final SimulatedCluster cluster = SimulatedCluster.calm(1, 3)
            .withTimeouts(new Timeouts(TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT, Duration.ofMillis(1), false));
    private final AwaitVotersStep awaitVoters = new AwaitVotersStep("wait", cluster, List.of("node2", "node3"));

    @Test
    void shouldWaitForAVoterThatIsReceivingASnapshot() {
        cluster.node("node3").receiveSnapshot(CHUNK_BYTES);
        awaitVoters.execute(ProgressListener.NONE);
        assertThat(awaitVoters.isComplete()).isTrue();
    }

    @Test
    void shouldWaitForARestartedNodeThatIsReceivingASnapshot() {
        cluster.node("node3").receiveSnapshot(CHUNK_BYTES);
        new RestartTracker(cluster, SimulatedCluster.ID, 1, new RollingUpdateTarget("node3", "0", true, false, false))
                .startAndAwaitReady(note -> {});
        assertThat(cluster.node("node3").isReady()).isTrue();
    }

    @Test
    void shouldTimeOutIfTheTransferStalls() {
        cluster.node("node3").receiveSnapshot(0);
        assertThatThrownBy(() -> awaitVoters.execute(ProgressListener.NONE))
                .isInstanceOfSatisfying(
                        CtlException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.TIMEOUT));
    }
}
