package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.PromoteRequest;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.auth.CallerKind;
import io.raftkv.http.Exchange;
import io.raftkv.node.member.ClusterService;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.OptionalLong;

/** Serves the membership and leadership endpoints under {@code /cluster/*}. */
public final class ClusterEndpoints {
    private final ClusterService cluster;

    public ClusterEndpoints(ClusterService cluster) {
        this.cluster = cluster;
    }

    void nodes(Exchange exchange) {
        exchange.respondJson(200, cluster.nodes());
    }

    void leader(Exchange exchange) {
        exchange.respondJson(200, cluster.leader());
    }

    void hello(Exchange exchange) {
        PeerHello from = exchange.json(PeerHello.class);
        requireField(from.nodeId(), "node_id");
        exchange.respondJson(200, cluster.hello(from, exchange.isFromMember()));
    }

    void join(Exchange exchange) {
        JoinRequest request = exchange.json(JoinRequest.class);
        requireField(request.nodeId(), "node_id");
        requireField(request.addr(), "addr");
        if (exchange.caller().kind() == CallerKind.TOLERATED && changesMemberHost(request)) {
            throw new ApiException(
                    ErrorCode.UNAUTHENTICATED,
                    "changing a member's address to another host needs an administrator's credentials,"
                            + " even when auth.anonymous is admin. Remedy: raftkvctl login --host NODE");
        }
        OptionalLong lease = LeaseEndpoints.leaseFromHeader(exchange);
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(
                    cluster.join(request, exchange.isFromMember(), lease), joined -> exchange.respondJson(200, joined));
        }
    }

    /**
     * Returns whether the join moves a member to another host. Clients that follow the member list would send their
     * credentials there.
     */
    private boolean changesMemberHost(JoinRequest request) {
        return hostOf(request.http())
                .filter(host -> cluster.nodes().nodes().stream()
                        .anyMatch(member -> member.id().equals(request.nodeId())
                                && hostOf(member.http())
                                        .filter(host::equalsIgnoreCase)
                                        .isEmpty()))
                .isPresent();
    }

    private static Optional<String> hostOf(String url) {
        try {
            return url == null ? Optional.empty() : Optional.ofNullable(new URI(url).getHost());
        } catch (URISyntaxException rejectedByLeader) {
            return Optional.empty();
        }
    }

    void remove(Exchange exchange) {
        RemoveRequest request = exchange.json(RemoveRequest.class);
        requireField(request.nodeId(), "node_id");
        OptionalLong lease = LeaseEndpoints.leaseFromHeader(exchange);
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(cluster.remove(request, lease), removed -> exchange.respondJson(200, removed));
        }
    }

    void promote(Exchange exchange) {
        PromoteRequest request = exchange.json(PromoteRequest.class);
        requireField(request.nodeId(), "node_id");
        OptionalLong lease = LeaseEndpoints.leaseFromHeader(exchange);
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(cluster.promote(request, lease), promoted -> exchange.respondJson(200, promoted));
        }
    }

    void transfer(Exchange exchange) {
        // This is the only optional body. Without it, any voter may become leader.
        TransferRequest request =
                exchange.body().length == 0 ? new TransferRequest(null) : exchange.json(TransferRequest.class);
        OptionalLong lease = LeaseEndpoints.leaseFromHeader(exchange);
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(cluster.transfer(request, lease), moved -> exchange.respondJson(200, moved));
        }
    }

    private static void requireField(String value, String field) {
        if (value == null || value.isBlank()) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "field '" + field + "' is missing");
        }
    }
}
