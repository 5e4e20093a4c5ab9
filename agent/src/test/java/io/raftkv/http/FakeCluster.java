package io.raftkv.http;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.PromoteRequest;
import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.cluster.RemoveResponse;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.api.cluster.TransferResponse;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.member.PeerStats;
import io.raftkv.node.member.TestNodeDescriptions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A cluster service with fixed responses that records the last request. By default, node1 is the leader. */
public final class FakeCluster implements ClusterService {
    public volatile LeaderResponse leader =
            new LeaderResponse("node1", "Leader", "node1:7000", "http://127.0.0.1:1", 3);
    public volatile Supplier<CompletableFuture<?>> before = () -> CompletableFuture.completedFuture(null);
    volatile Object lastRequest;
    volatile OptionalLong lastLease;
    public volatile List<NodeView> members = List.of(
            new NodeView("node1", "node1:7000", "Voter", "http://node1:8080", "leader", "up", 10L, 0L, "1.0.0"));

    @Override
    public NodesResponse nodes() {
        return new NodesResponse(members, members.size());
    }

    @Override
    public List<PeerStats> peers() {
        return List.of(new PeerStats("node2", 5L, 1_500L, 7, 8, 9, 10, 2_000_000_000, true));
    }

    @Override
    public LeaderResponse leader() {
        return leader;
    }

    @Override
    public CompletableFuture<JoinResponse> join(JoinRequest request, boolean fromMember, OptionalLong lease) {
        return recordAndRespond(request, lease, new JoinResponse("c0ffee", 1, request.nodeId(), "Nonvoter", false));
    }

    @Override
    public CompletableFuture<RemoveResponse> remove(RemoveRequest request, OptionalLong lease) {
        return recordAndRespond(
                request, lease, new RemoveResponse(request.nodeId(), 2, 0, "2 voters tolerate no failure"));
    }

    @Override
    public CompletableFuture<PromoteResponse> promote(PromoteRequest request, OptionalLong lease) {
        return recordAndRespond(request, lease, new PromoteResponse(request.nodeId(), "Voter", "up"));
    }

    @Override
    public CompletableFuture<TransferResponse> transfer(TransferRequest request, OptionalLong lease) {
        return recordAndRespond(request, lease, new TransferResponse("node2", 4, 12));
    }

    @Override
    public PeerHello hello(PeerHello from, boolean fromMember) {
        lastRequest = from;
        return new PeerHello(
                TestNodeDescriptions.at("node1", "node1:7000", "http://node1:8080"),
                "c0ffee",
                1,
                "Leader",
                10,
                null,
                null,
                true,
                false,
                false,
                null,
                "node1:7000",
                null,
                null,
                null,
                null,
                null,
                null);
    }

    @Override
    public void onNewLeader(Runnable listener) {
        // The listener is not needed, because waiting requests also poll for a leader.
    }

    private <T> CompletableFuture<T> recordAndRespond(Object request, OptionalLong lease, T response) {
        lastRequest = request;
        lastLease = lease;
        return before.get().thenApply(ignored -> response);
    }

    @Override
    public Optional<Instant> removalTime(String nodeId) {
        return Optional.empty();
    }
}
