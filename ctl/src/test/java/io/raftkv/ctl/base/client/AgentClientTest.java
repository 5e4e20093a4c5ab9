package io.raftkv.ctl.base.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.SlowLink;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the client's endpoint order and timeouts. */
final class AgentClientTest {
    private static AgentClient client(Duration timeout, String... urls) {
        return AgentClient.of(Context.of("prod", List.of(urls)), Optional.empty(), timeout);
    }

    @Test
    void shouldTryDeprioritizedEndpointsLast() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(2);
                AgentClient client = client(
                        Duration.ofSeconds(30),
                        cluster.node(1).url(),
                        cluster.node(2).url())) {
            // The order is set on a copy of the client, and must also apply to the original.
            client.withHeader("X-Test", "copy")
                    .deprioritize(Set.of(cluster.node(1).url()));
            assertThat(client.health().nodeId()).isEqualTo("node2");

            cluster.node(2).stop();
            assertThat(client.health().nodeId()).isEqualTo("node1");
        }
    }

    @Test
    void shouldFailOverPastAStoppedHostAndAFrozenHost() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1);
                ServerSocket frozen = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                AgentClient client = client(
                        Duration.ofSeconds(6),
                        "http://127.0.0.1:1", // Refuses connections.
                        "http://127.0.0.1:" + frozen.getLocalPort(),
                        cluster.node(1).url())) {
            assertThat(client.health().nodeId()).isEqualTo("node1");
        }
    }

    @Test
    void shouldExtendShortTimeoutsOnASlowLinkUpToTheCommandsTimeout() throws Exception {
        Duration timeout = Duration.ofSeconds(30);
        try (FakeCluster cluster = FakeCluster.of(1);
                SlowLink link = new SlowLink(cluster.node(1).url(), Duration.ofMillis(600));
                AgentClient client = client(timeout, link.url())) {
            client.health(); // Measures the link's latency.

            assertThat(client.withTimeout(Duration.ofMillis(100)).health().nodeId())
                    .isEqualTo("node1");
            assertThat(client.withTimeout(timeout.minusSeconds(1)).timeout()).isEqualTo(timeout);
            assertThat(client.withTimeout(Duration.ofMinutes(1)).timeout()).hasMinutes(1);
        }
    }
}
