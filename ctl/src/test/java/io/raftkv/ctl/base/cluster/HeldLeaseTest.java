package io.raftkv.ctl.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests the takeover of the operation lease, the cluster-wide lock for administrative operations, while a lagging agent
 * still reports the lease as free. The owner identifies the state directory that has the operation's journal.
 */
final class HeldLeaseTest {
    private static final String OWNER = "3f9a01c2";
    private static final String OPERATION = "Recover (operation 5af4)";

    @Test
    void shouldTakeOverLeaseOnlyFromOwnKilledProcess() throws IOException {
        try (FakeCluster cluster = FakeCluster.of(1);
                AgentClient client = AgentClient.of(
                        Context.of("test", List.of(cluster.endpoints())), Optional.empty(), Duration.ofSeconds(30))) {
            cluster.lease().heldBy("alice@ops1 pid 1 journal " + OWNER, OPERATION);
            cluster.lease().lagFor(Integer.MAX_VALUE);
            try (HeldLease lease = HeldLease.reacquire(client, OPERATION, OWNER)) {
                lease.requireValid();
                assertThat(cluster.lease().holder().holder()).isEqualTo(LeaseHolder.self(OWNER));
            }

            cluster.lease().heldBy(LeaseHolder.self("another-workstation"), OPERATION);
            cluster.lease().lagFor(2);
            assertThatThrownBy(() -> HeldLease.reacquire(client, OPERATION, OWNER))
                    .hasMessageContaining("another-workstation");
        }
    }
}
