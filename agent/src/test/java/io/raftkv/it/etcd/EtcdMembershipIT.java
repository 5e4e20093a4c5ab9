package io.raftkv.it.etcd;

import static io.raftkv.it.clients.EtcdMessages.rangeOf;
import static io.raftkv.it.clients.EtcdMessages.watchOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.Json;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.net.ConnectException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A client with all endpoints, which never repeats a write, sees no error while the cluster has a quorum. */
@Tag("weekly-processes")
final class EtcdMembershipIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final Map<String, String> addresses = new HashMap<>();

    @BeforeEach
    void start() {
        cluster.configureNewNodes(node -> {
            addresses.put(node.id(), "127.0.0.1:" + FreePorts.next());
            // An election on a busy machine would fail writes.
            node.set("etcd.addr", addresses.get(node.id())).set("raft.election_timeout", "3s");
        });
        cluster.voters(3);
        EtcdClient.enableApi(cluster.awaitLeader());
    }

    @Test
    void shouldFailNoWriteWhileAFollowerIsReplaced() {
        try (RoundRobinWriter writer = new RoundRobinWriter(addresses.values())) {
            replace(cluster.awaitFollower(), writer);
        }
    }

    @Test
    void shouldFailNoWriteDuringARollingRestartOrWhileTheLeaderIsReplaced() {
        try (RoundRobinWriter writer = new RoundRobinWriter(addresses.values())) {
            for (TestNode node : cluster.nodes()) {
                assertThat(node.terminate()).isZero();
                cluster.awaitReady(node.start());
                writer.awaitWritesTo(3);
            }
            replace(cluster.awaitLeader(), writer);
        }
    }

    @Test
    void shouldKeepThePortOpenAfterQuorumLossButClosedAfterARestartUntilQuorumReturns() {
        TestNode survivor = cluster.node("node1");
        try (EtcdClient client = connect(survivor)) {
            client.put("k", "old");
            cluster.node("node2").kill9();
            cluster.node("node3").kill9();
            Await.that(
                    "the quorum is lost",
                    client.timeout(),
                    () -> survivor.get("/ready").status() == 503);
            assertThatThrownBy(() -> client.withHeader("hasleader", "true").watch(watchOf("k")))
                    .hasMessage("UNAVAILABLE: etcdserver: no leader");
        }

        survivor.kill9().start();
        assertRefusesConnections(survivor);
        cluster.node("node2").start();
        cluster.awaitReady(survivor);

        try (EtcdClient client = connect(survivor);
                var watch = client.watch(watchOf("k"))) {
            assertThat(client.range(rangeOf("k").setSerializable(true)).getCount())
                    .isOne();
            long revision = client.put("k", "new");
            assertThat(watch.next().getEvents(0).getKv().getModRevision()).isEqualTo(revision);
        }
    }

    private void replace(TestNode node, RoundRobinWriter writer) {
        TestNode other = cluster.nodes().stream()
                .filter(each -> each != node)
                .findFirst()
                .orElseThrow();
        writer.awaitWritesTo(3);

        change(other, "/cluster/remove", Map.of("node_id", node.id()));
        writer.awaitWritesTo(2);
        assertRefusesConnections(node);

        node.kill9().wipe().set("raft.bootstrap", "false").set("raft.join_addr", other.url("/cluster/join"));
        change(other, "/cluster/join", Map.of("node_id", node.id(), "addr", node.raftAddress(), "http", node.url("")));
        cluster.awaitReady(node.start());
        writer.awaitWritesTo(3);
    }

    private static void change(TestNode contact, String path, Map<String, String> request) {
        Await.that(
                path + " succeeds",
                TestCluster.LEADER_WITHIN,
                () -> contact.post(path, Json.text(request)).status() == 200);
    }

    private void assertRefusesConnections(TestNode node) {
        try (EtcdClient client = connect(node)) {
            assertThatThrownBy(() -> client.range(rangeOf("k").setSerializable(true)))
                    .hasRootCauseInstanceOf(ConnectException.class);
        }
    }

    private EtcdClient connect(TestNode node) {
        return EtcdClient.connect(addresses.get(node.id()));
    }
}
