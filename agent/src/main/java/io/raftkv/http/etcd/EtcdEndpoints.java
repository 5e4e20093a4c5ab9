package io.raftkv.http.etcd;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.kv.SessionApi;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.codec.GrpcStatus;
import io.raftkv.http.codec.QueryParameters;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.eclipse.jetty.server.Response;

/** Passes each RPC of the etcd API to its endpoint, once the revision history is enabled. */
final class EtcdEndpoints {
    /** The header that the Go client's {@code WithRequireLeader} sets. */
    private static final String REQUIRE_LEADER = "hasleader";

    /** Keeps clients that renew many leases at once from using up the node's limit on in-flight requests. */
    private static final int EXTRA_RENEWALS_MAX = 128;

    private final EtcdBackend backend;
    private final EtcdResponses responses;
    private final AuthorizingEtcdService keys;
    private final EtcdKvEndpoints kv;
    private final EtcdLeaseEndpoints leases;
    private final EtcdClusterEndpoints cluster;
    private final EtcdElectionEndpoints elections;
    private final Set<GrpcStream> streams = ConcurrentHashMap.newKeySet();
    private final Semaphore extraRenewals = new Semaphore(EXTRA_RENEWALS_MAX);
    /** {@code null} while streams are accepted. */
    private volatile String closingReason;

    EtcdEndpoints(EtcdBackend backend) {
        this.backend = backend;
        responses = new EtcdResponses(backend.node(), backend.revisions().header());
        keys = new AuthorizingEtcdService(backend, responses);
        kv = new EtcdKvEndpoints(keys, new EtcdRequests(backend.keySizeBytesMax()), responses);
        leases = new EtcdLeaseEndpoints(backend.revisions().sessions(), keys, responses);
        elections = new EtcdElectionEndpoints(kv);
        cluster = new EtcdClusterEndpoints(backend, responses);
    }

    /** Catches up with the leader before it concludes that the history is disabled. */
    void serve(EtcdRpc rpc, Exchange exchange) {
        if (rpc == EtcdRpc.AUTHENTICATE || backend.revisions().applied().get().isPresent()) {
            call(rpc, exchange);
            return;
        }
        exchange.respondWhen(backend.revisions().current(), history -> {
            if (history.isEmpty()) {
                throw new ApiException(
                        ErrorCode.NOT_SUPPORTED,
                        "the etcd API is not enabled on this cluster. Remedy: raftkvctl etcd enable");
            }
            call(rpc, exchange);
        });
    }

    void endStreams(String reason) {
        closingReason = reason;
        streams.forEach(stream -> stream.endUnavailable(reason));
    }

    void acceptStreams() {
        closingReason = null;
    }

    private void call(EtcdRpc rpc, Exchange exchange) {
        switch (rpc) {
            case RANGE -> kv.range(exchange);
            case PUT -> kv.put(exchange);
            case DELETE_RANGE -> kv.deleteRange(exchange);
            case TXN -> kv.txn(exchange);
            case COMPACT -> kv.compact(exchange);
            case WATCH -> watch(exchange);
            case LEASE_GRANT -> leases.grant(exchange);
            case LEASE_REVOKE -> leases.revoke(exchange);
            case LEASE_KEEP_ALIVE ->
                open(exchange, stream -> new LeaseKeepAliveRpc(stream, backend.messages(), extraRenewals));
            case LEASE_RENEW -> leases.renew(exchange);
            case LEASE_TIME_TO_LIVE -> leases.timeToLive(exchange);
            case LEASE_LEASES -> leases.list(exchange);
            case MEMBER_LIST -> cluster.members(exchange);
            case STATUS -> cluster.status(exchange);
            case ALARM -> cluster.alarms(exchange);
            case AUTHENTICATE -> cluster.authenticate(exchange);
            case LOCK, CAMPAIGN -> open(exchange, stream -> new CampaignRpc(stream, backend.messages(), keys, rpc));
            case OBSERVE -> open(exchange, stream -> new ObserveRpc(stream, backend.messages(), keys));
            case UNLOCK -> elections.unlock(exchange);
            case PROCLAIM -> elections.proclaim(exchange);
            case LEADER -> elections.leader(exchange);
            case RESIGN -> elections.resign(exchange);
        }
    }

    /**
     * The dispatcher waits for an election before it reports a missing leader. An established stream gets that error when
     * its client resumes it, because a node without a quorum ends all watches.
     */
    private void watch(Exchange exchange) {
        if (exchange.request().getHeaders().contains(REQUIRE_LEADER, "true")
                && backend.cluster().leader().leader().isEmpty()) {
            throw EtcdError.NO_LEADER.exception();
        }
        open(exchange, stream -> new WatchRpc(stream, keys, responses, backend));
    }

    private void open(Exchange exchange, Function<GrpcStream, GrpcStreamListener> rpc) {
        if (!exchange.connection().isRpc()) {
            throw QueryParameters.badRequest("streaming RPCs are served only on the etcd port");
        }
        Response response = exchange.response().stream(GrpcStatus.CONTENT_TYPE);
        if (response == null) {
            return;
        }
        // The largest messages create a watch between two keys, or campaign with a value.
        GrpcStream stream = new GrpcStream(
                exchange, response, 2 * backend.keySizeBytesMax() + SessionApi.WAITING_VALUE_BYTES_MAX + 256, streams);
        stream.start(rpc.apply(stream));
        String reason = closingReason;
        if (reason != null) {
            stream.endUnavailable(reason);
        }
    }
}
