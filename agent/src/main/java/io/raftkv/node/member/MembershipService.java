package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.PromoteRequest;
import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.cluster.RemoveResponse;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.api.cluster.TransferResponse;
import io.raftkv.node.cluster.LeaderExecutor;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.OperationLeaseService;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.fencing.HelloVerifier;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@link ClusterService} on a running node. Queries return immediately, and changes run sequentially on
 * {@link LeaderExecutor}.
 */
public final class MembershipService implements ClusterService {
    private final ClusterView view;
    private final ServingGate gate;
    private final LeaderTracker leaderTracker;
    private final LeaderExecutor executor;
    private final JoinProcedure joinProcedure;
    private final RemoveProcedure removal;
    private final PromoteProcedure promotion;
    private final LeadershipTransferProcedure transfer;
    private final HelloHandler helloHandler;
    private final HelloVerifier verifier;
    private final OperationLeaseService leases;
    private final PlacementTask placement;

    public MembershipService(
            ClusterView view,
            ServingGate gate,
            LeaderTracker leaderTracker,
            LeaderExecutor executor,
            JoinProcedure joinProcedure,
            RemoveProcedure removal,
            PromoteProcedure promotion,
            LeadershipTransferProcedure transfer,
            HelloHandler helloHandler,
            HelloVerifier verifier,
            OperationLeaseService leases,
            PlacementTask placement) {
        this.view = view;
        this.gate = gate;
        this.leaderTracker = leaderTracker;
        this.executor = executor;
        this.joinProcedure = joinProcedure;
        this.removal = removal;
        this.promotion = promotion;
        this.transfer = transfer;
        this.helloHandler = helloHandler;
        this.verifier = verifier;
        this.leases = leases;
        this.placement = placement;
    }

    @Override
    public NodesResponse nodes() {
        return placement.nodes();
    }

    @Override
    public List<PeerStats> peers() {
        return view.peers();
    }

    @Override
    public Optional<Instant> removalTime(String nodeId) {
        return view.removalTime(nodeId);
    }

    @Override
    public LeaderResponse leader() {
        return view.leader();
    }

    @Override
    public void onNewLeader(Runnable listener) {
        leaderTracker.onNewLeader(listener);
    }

    @Override
    public CompletableFuture<JoinResponse> join(JoinRequest request, boolean fromMember, OptionalLong lease) {
        return onLeader(
                gate.faultRejection(),
                isAutomatic(request) ? leases::awaitLeadership : () -> leases.require(lease),
                () -> joinProcedure.join(placement.withRole(request), fromMember));
    }

    @Override
    public CompletableFuture<RemoveResponse> remove(RemoveRequest request, OptionalLong lease) {
        return onLeader(gate.fenceRejection(), () -> leases.require(lease), () -> removal.remove(request));
    }

    @Override
    public CompletableFuture<PromoteResponse> promote(PromoteRequest request, OptionalLong lease) {
        return onLeader(
                lease, () -> request.insteadOf() == null ? promotion.promote(request) : placement.swapNow(request));
    }

    @Override
    public CompletableFuture<TransferResponse> transfer(TransferRequest request, OptionalLong lease) {
        return onLeader(lease, () -> transfer.transfer(request, placement::beforeManualTransfer));
    }

    @Override
    public PeerHello hello(PeerHello from, boolean fromMember) {
        PeerHello response = helloHandler.reply(from);
        verifier.verifyIfChanged(from, fromMember);
        return response;
    }

    /** Returns whether the join is automatic. An operator's concurrent operation must not block an automatic join. */
    private static boolean isAutomatic(JoinRequest request) {
        return Boolean.TRUE.equals(request.auto());
    }

    private <T> CompletableFuture<T> onLeader(OptionalLong lease, Callable<T> request) {
        // A draining leader still accepts cluster requests, so that leadership can be transferred away.
        return onLeader(gate.faultRejection(), () -> leases.require(lease), request);
    }

    private <T> CompletableFuture<T> onLeader(
            Optional<ApiException> gateRejection, Runnable precondition, Callable<T> request) {
        Optional<ApiException> rejection = gateRejection.or(leaderTracker::notLeader);
        return rejection
                .<CompletableFuture<T>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> executor.submit(() -> {
                    precondition.run();
                    return request.call();
                }));
    }
}
