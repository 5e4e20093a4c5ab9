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
    List<PeerStats> peers();

    /** @param fromMember whether the sender has the cluster token: only then is it sent to the URL in the request */
    CompletableFuture<JoinResponse> join(JoinRequest request, boolean fromMember, OptionalLong lease);

    CompletableFuture<RemoveResponse> remove(RemoveRequest request, OptionalLong lease);

    CompletableFuture<PromoteResponse> promote(PromoteRequest request, OptionalLong lease);

    CompletableFuture<TransferResponse> transfer(TransferRequest request, OptionalLong lease);

    /** Another agent introduces itself; the answer introduces this one. Never waits. @param fromMember as above */
    PeerHello hello(PeerHello from, boolean fromMember);
}
