package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.cluster.PromoteRequest;
import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.cluster.RemoveResponse;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.api.cluster.TransferResponse;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.LeaderExecutor;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.OperationLeaseService;
import io.raftkv.node.cluster.PlacementStore;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.raft.Await;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that only a healthy leader changes the cluster, and only for the holder of the operation lease. */
final class MembershipServiceTest {
    private static final OptionalLong NO_LEASE = OptionalLong.empty();

    private final LeaderFixture cluster = new LeaderFixture();
    private final ServingGate gate = new ServingGate();
    private final LeaderExecutor executor = new LeaderExecutor(fatal -> {});
    private final OperationLeaseService leases =
            new OperationLeaseService(cluster.leaseRecord, cluster.changes(), executor, gate, () -> 0, () -> 0);
    private final ClusterService service = cluster.service(gate, executor, leases);

    private enum Change {
        JOIN,
        REMOVE,
        PROMOTE,
        SWAP,
        TRANSFER
    }

    @BeforeEach
    void start() {
        cluster.transfersSucceed = true;
        cluster.exchangeHellos();
    }

    @AfterEach
    void stop() {
        executor.close();
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptAChangeOnlyFromTheLeaseHolder(Change change) {
        long lease = acquireLease();
        assertRejected(change, NO_LEASE, ErrorCode.LEASE_HELD);
        assertRejected(change, OptionalLong.of(lease - 1), ErrorCode.LEASE_LOST);

        Object response = Await.result(request(change, OptionalLong.of(lease)));

        Map<Change, Object> expected = Map.of(
                Change.JOIN, new JoinResponse(HelloFixture.SELF.clusterId().toString(), 1, "node5", "Nonvoter", false),
                Change.REMOVE, new RemoveResponse("node4", 3, 1, null),
                Change.PROMOTE, new PromoteResponse("node4", "Voter", "up"),
                Change.SWAP, new PromoteResponse("node4", "Nonvoter", "promoting"),
                Change.TRANSFER, new TransferResponse("node3", 3, 0));
        assertThat(response)
                .usingRecursiveComparison()
                .ignoringFields("durationMs")
                .isEqualTo(expected.get(change));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectAChangeOnAFollowerAndOnAFencedLeader(Change change) {
        cluster.leader = "node2";
        assertRejected(change, NO_LEASE, ErrorCode.NO_LEADER);

        cluster.leader = "node1";
        closeGate(NotServingReason.SUPERSEDED);
        assertRejected(change, NO_LEASE, ErrorCode.SUPERSEDED);
    }

    /** The operator must be able to remove the member that has caused the suspension. */
    @Test
    void shouldAcceptOnlyARemovalWhileSuspended() {
        closeGate(NotServingReason.SUSPENDED);
        EnumSet.complementOf(EnumSet.of(Change.REMOVE))
                .forEach(change -> assertRejected(change, NO_LEASE, ErrorCode.NOT_READY));

        Await.result(request(Change.REMOVE, NO_LEASE));

        assertThat(service.nodes().nodes()).extracting(NodeView::id).containsExactly("node1", "node2", "node3");
        assertThat(service.peers()).extracting(PeerStats::id).containsExactly("node2", "node3");
        assertThat(service.removalTime("node4"))
                .contains(Instant.ofEpochMilli(service.nodes().removed().get(0).removedMs()));
        assertThat(service.removalTime("node3")).isEmpty();
    }

    @Test
    void shouldTransferLeadershipAwayFromADrainedLeader() {
        List<String> announced = new ArrayList<>();
        service.onNewLeader(() -> announced.add(service.leader().leader()));
        closeGate(NotServingReason.DRAINING);

        Await.result(request(Change.TRANSFER, NO_LEASE));
        cluster.tracker().announceNewLeader();

        assertThat(announced).containsExactly("node3");
    }

    @Test
    void shouldLetASpareJoinAutomaticallyDuringAnOperation() {
        cluster.apply(PlacementStore.put(PlacementRecords.SPARE + "node5", Map.of()));
        acquireLease();

        Await.result(service.join(joinRequest(true), true, NO_LEASE));

        assertThat(service.nodes().placement().spares()).containsExactly("node4", "node5");
    }

    @Test
    void shouldRespondToAHelloWithItsOwnIdentity() {
        PeerHello response =
                new HelloFixture().service.hello(HelloFixture.from("node2").hello(), true);

        assertThat(response.node()).isEqualTo(HelloFixture.SELF.description());
    }

    private CompletableFuture<?> request(Change change, OptionalLong lease) {
        return switch (change) {
            case JOIN -> service.join(joinRequest(false), false, lease);
            case REMOVE -> service.remove(new RemoveRequest("node4", null), lease);
            case PROMOTE -> service.promote(new PromoteRequest("node4", null), lease);
            case SWAP -> service.promote(new PromoteRequest("node4", "node2"), lease);
            case TRANSFER -> service.transfer(new TransferRequest("node3"), lease);
        };
    }

    private static JoinRequest joinRequest(boolean automatic) {
        return new JoinRequest(
                "node5",
                "node5:7000",
                "http://node5:8080",
                automatic,
                null,
                null,
                null,
                null,
                null,
                AgentFormats.READABLE,
                null);
    }

    private long acquireLease() {
        return Await.result(leases.acquire(new LeaseRequest("alice", "upgrade", null, null)))
                .lease();
    }

    private void closeGate(NotServingReason reason) {
        gate.close(reason, new HealthProblem(reason.name(), "closed by the test"));
    }

    private void assertRejected(Change change, OptionalLong lease, ErrorCode code) {
        cluster.assertRejects(code, () -> {
            throw (ApiException) Await.failure(request(change, lease));
        });
        assertThat(cluster.transfers).isEmpty();
    }
}
