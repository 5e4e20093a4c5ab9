package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.LoggedMembers;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.fencing.DivergenceDetector;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.PeerHelloCache;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks which hellos a node trusts, and what its own hellos report. */
final class HelloHandlerTest {
    private static final LoggedMembers LOGGED = new LoggedMembers(1, 9, Map.of("http://node2:8080", "node2"));

    private final LeaderFixture cluster = new LeaderFixture();
    private final PeerHelloCache peers = new PeerHelloCache(() -> 0);
    private final DivergenceDetector divergence =
            new DivergenceDetector("node1", () -> cluster.voters, problem -> {}, divergent -> {});
    private final ServingGate gate = new ServingGate();
    private final HelloHandler handler = new HelloHandler(
            HelloFixture.SELF,
            cluster,
            cluster.store.directory(),
            () -> 9,
            gate,
            divergence,
            new MatchIndexCache(),
            peers,
            () -> Optional.of(LOGGED),
            cluster.reconciler(),
            () -> null);

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldActOnAMembersResponse() {
        divergence.localSample(100, "aa");

        handler.onResponse(node2().hash(100, "bb").hello());
        cluster.reconciler().reconcile();

        assertThat(handler.localHello().unreachable()).containsExactly("node3", "node4");
        assertThat(cluster.member("node2").http()).isEqualTo("http://node2:8080");
        assertThat(divergence.alarm()).isPresent();
    }

    @Test
    void shouldIgnoreUnsolicitedHellosAndResponsesFromOutsideTheRaftGroup() {
        NodeDescription node = node2().hello().node();

        handler.reply(node2().hello());
        handler.onResponse(node2().ofCluster("other").hello());
        handler.onResponse(node2().ofCluster(null).hello());
        handler.onResponse(node2().epoch(2).hello());
        handler.onResponse(PeerHello.probe(node, HelloFixture.SELF.clusterId().toString(), 1, 9));
        cluster.reconciler().reconcile();

        assertThat(handler.localHello().unreachable()).containsExactly("node2", "node3", "node4");
        assertThat(cluster.member("node2").http()).isNull();
    }

    @Test
    void shouldDiscardAResponseThatArrivedBeforeItsElection() {
        cluster.depose();
        handler.onResponse(node2().hello());
        MembershipReconciler reconciler = cluster.reconciler();
        reconciler.reconcile();

        cluster.electLeader();
        reconciler.reconcile();

        assertThat(cluster.member("node2").http()).isNull();
    }

    @Test
    void shouldResetAMembersUptimeWhenItAnnouncesARestart() {
        PeerHello before = Json.mapper()
                .convertValue(Map.of("node_id", "node2", "boot_id", 1, "uptime_millis", 60_000), PeerHello.class);
        peers.update(before);
        assertThat(peers.uptime("node2")).hasMinutes(1);

        handler.reply(node2().bootId(2).hello());

        assertThat(peers.uptime("node2")).isZero();
    }

    @Test
    void shouldReportOnlyItsIdentityToANodeWithoutACluster() {
        PeerHello response = handler.reply(node2().ofCluster(null).hello());

        assertThat(response.node()).isEqualTo(HelloFixture.SELF.description());
        assertThat(response.you()).isNull();
    }

    /** A leader of version 1.6 ignores {@code suspended}, but its placement avoids a drained voter. */
    @Test
    void shouldReportASuspensionToLeadersOfBothVersions() {
        assertThat(handler.localHello())
                .extracting(PeerHello::suspended, PeerHello::drained)
                .containsOnly(false);

        gate.close(NotServingReason.SUSPENDED, new HealthProblem(HealthProblem.SUSPENDED, "seen of cluster"));

        assertThat(handler.reply(node2().hello()))
                .extracting(PeerHello::suspended, PeerHello::drained)
                .containsOnly(true);
    }

    /** A deposed leader's records may be stale, so they must not count as evidence against a fenced node. */
    @Test
    void shouldConfirmItsRecordsOnlyOnRequestAndWithAQuorum() {
        PeerHello request = node2().hello();
        assertThat(handler.reply(request))
                .extracting(PeerHello::confirm, PeerHello::members)
                .containsOnlyNulls();
        assertThat(handler.reply(request.requestingConfirmation()))
                .extracting(PeerHello::confirm, PeerHello::members)
                .containsExactly(true, LOGGED);

        cluster.depose();

        assertThat(handler.reply(request.requestingConfirmation()).confirm()).isFalse();
    }

    private static HelloFixture.HelloBuilder node2() {
        return HelloFixture.from("node2").instance("node2");
    }
}
