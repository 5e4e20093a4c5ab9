package io.raftkv.node.member;

import io.raftkv.api.ClusterApi.JoinRequest;
import io.raftkv.api.ClusterApi.JoinResponse;
import io.raftkv.api.ClusterApi.LeaderResponse;
import io.raftkv.api.ClusterApi.NodesResponse;
import io.raftkv.api.ClusterApi.PromoteRequest;
import io.raftkv.api.ClusterApi.PromoteResponse;
import io.raftkv.api.ClusterApi.RemoveRequest;
import io.raftkv.api.ClusterApi.RemoveResponse;
import io.raftkv.api.ClusterApi.TransferRequest;
import io.raftkv.api.ClusterApi.TransferResponse;
import io.raftkv.api.PeerHello;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Membership and leadership. A change names the lease that its caller holds. Without a lease, it is refused while
 * somebody else holds one ({@link LeaseService}). The changing calls must run on the leader; on other nodes they fail
 * with {@code NotLeaderException} and are forwarded.
 */
public interface ClusterService {
    /** From local knowledge; never waits. */
    NodesResponse nodes();

    /** From local knowledge; never waits. */
    LeaderResponse leader();

    /** @param listener hears when {@link #leader} names a new one, on a thread of the engine: be quick, never throw */
    void onNewLeader(Runnable listener);

    /** For each other member, by its id. From local knowledge; never waits. */
    List<PeerFigures> peers();

    /**
     * What this node knows of another member from its own exchange with it, counted since its start.
     *
     * @param lag in entries, and {@code lastContactMillis}; {@code null} unless this node leads
     * @param failures requests that could not be sent, or were not answered in time
     * @param heartbeats that were answered, and the time that this took altogether
     */
    record PeerFigures(
            String id,
            Long lag,
            Long lastContactMillis,
            long sentBytes,
            long receivedBytes,
            long failures,
            long heartbeats,
            long heartbeatNanos) {}

    /** @param fromMember whether the sender has the cluster token: only then is it sent to the URL in the request */
    CompletableFuture<JoinResponse> join(JoinRequest request, boolean fromMember, OptionalLong lease);

    CompletableFuture<RemoveResponse> remove(RemoveRequest request, OptionalLong lease);

    CompletableFuture<PromoteResponse> promote(PromoteRequest request, OptionalLong lease);

    CompletableFuture<TransferResponse> transfer(TransferRequest request, OptionalLong lease);

    /** Another agent introduces itself; the answer introduces this one. Never waits. @param fromMember as above */
    PeerHello hello(PeerHello from, boolean fromMember);
}
