package io.raftkv.node.member;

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
import io.raftkv.node.cluster.LeaseService;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Reports and changes cluster membership and leadership. A change identifies the operation lease that its caller holds.
 * A change without a lease is rejected while another operation holds one ({@link LeaseService}). Changes must run on
 * the leader; on other nodes they fail with {@code NotLeaderException} and are forwarded.
 */
public interface ClusterService {
    /** Lists the members from local state, without blocking. */
    NodesResponse nodes();

    /** Returns the leader from local state, without blocking. */
    LeaderResponse leader();

    /**
     * @param listener called on an engine thread when {@link #leader} reports a new leader; must be fast and must not
     *     throw
     */
    void onNewLeader(Runnable listener);

    /** Returns statistics for each other member, by ID, from local state and without blocking. */
    List<PeerStats> peers();

    /** Returns the time of a member's removal on the leader's clock, from local state, unless it has joined again. */
    Optional<Instant> removalTime(String nodeId);

    /**
     * @param fromMember whether the sender has the cluster token; only then is the token sent to the URL in the request
     */
    CompletableFuture<JoinResponse> join(JoinRequest request, boolean fromMember, OptionalLong lease);

    CompletableFuture<RemoveResponse> remove(RemoveRequest request, OptionalLong lease);

    CompletableFuture<PromoteResponse> promote(PromoteRequest request, OptionalLong lease);

    CompletableFuture<TransferResponse> transfer(TransferRequest request, OptionalLong lease);

    /**
     * Handles another agent's hello and returns this node's hello, without blocking.
     *
     * @param fromMember see {@link #join}
     */
    PeerHello hello(PeerHello from, boolean fromMember);
}
