package io.raftkv.http.etcd;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.auth.Caller;
import io.raftkv.auth.CallerKind;
import io.raftkv.command.Bytes;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.endpoint.AuthorizingKvService;
import io.raftkv.http.etcd.proto.Etcd;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.expiry.ActiveSession;
import io.raftkv.node.expiry.SessionService;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Serves the unary RPCs of etcd's {@code Lease} service. A lease is a session with the same ID. */
record EtcdLeaseEndpoints(SessionService sessions, AuthorizingEtcdService keys, EtcdResponses responses) {
    private static final long TTL_SECONDS_MIN = 2;
    private static final int LISTED_KEYS_MAX = 10_000;

    /** As in etcd, any client may read any lease's TTL. The lease's keys require the client's own permission. */
    private static final Caller LEASE_READER =
            new Caller("lease reader", CallerKind.NONE, List.of(Grant.of(Role.READ)), null, false);

    void grant(Exchange exchange) {
        Etcd.LeaseGrantRequest request =
                GrpcFraming.decode(exchange.body(), Etcd.LeaseGrantRequest.getDefaultInstance());
        if (request.getID() != 0) {
            throw EtcdRequests.unimplemented(
                    "lease IDs that the client chooses: send the ID 0, and use the ID in the response");
        }
        if (request.getTTL() > ExpiryPolicy.Ttl.MAX.toSeconds()) {
            throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
        }
        long seconds = Math.max(TTL_SECONDS_MIN, request.getTTL());
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(
                    sessions.open(exchange.caller(), Duration.ofSeconds(seconds), "etcd lease"),
                    session -> EtcdResponses.respond(exchange, lease(session.id(), seconds)));
        }
    }

    void revoke(Exchange exchange) {
        long id = GrpcFraming.decode(exchange.body(), Etcd.LeaseId.getDefaultInstance())
                .getID();
        keys.trackIfForwarded(exchange);
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(sessions.close(exchange.caller(), id), closed -> responses.acknowledge(exchange));
        }
    }

    void renew(Exchange exchange) {
        long id = GrpcFraming.decode(exchange.body(), Etcd.LeaseId.getDefaultInstance())
                .getID();
        respond(
                exchange,
                sessions.renew(exchange.caller(), id).thenApply(session -> lease(id, session.ttlMillis() / 1000)),
                () -> lease(id, 0));
    }

    void timeToLive(Exchange exchange) {
        Etcd.LeaseTimeToLiveRequest request =
                GrpcFraming.decode(exchange.body(), Etcd.LeaseTimeToLiveRequest.getDefaultInstance());
        respond(
                exchange,
                sessions.describe(LEASE_READER, request.getID(), request.getKeys() ? LISTED_KEYS_MAX + 1 : 1)
                        .thenApply(found -> describe(
                                exchange.caller(), found.session(), request.getKeys() ? found.keys() : List.of())),
                () -> lease(request.getID(), -1));
    }

    private Etcd.LeaseResponse.Builder describe(Caller caller, ActiveSession session, List<Bytes> attached) {
        if (attached.size() > LISTED_KEYS_MAX) {
            throw new ApiException(
                    ErrorCode.TOO_LARGE,
                    "this lease has more than " + LISTED_KEYS_MAX + " keys, which cannot be listed");
        }
        if (!attached.stream().allMatch(key -> AuthorizingKvService.permits(caller, Role.READ, key))) {
            throw EtcdError.PERMISSION_DENIED.exception();
        }
        return lease(session.id(), session.expiresInMillis() / 1000)
                .setGrantedTTL(session.ttlMillis() / 1000)
                .addAllKeys(attached.stream().map(EtcdResponses::bytes).toList());
    }

    void list(Exchange exchange) {
        exchange.respondWhen(sessions.list(exchange.caller(), 0, Integer.MAX_VALUE), all -> {
            Etcd.LeasesResponse.Builder response =
                    Etcd.LeasesResponse.newBuilder().setHeader(responses.currentHeader());
            all.forEach(session -> response.addLeases(Etcd.LeaseId.newBuilder().setID(session.id())));
            EtcdResponses.respond(exchange, response);
        });
    }

    private Etcd.LeaseResponse.Builder lease(long id, long ttlSeconds) {
        return Etcd.LeaseResponse.newBuilder()
                .setHeader(responses.currentHeader())
                .setID(id)
                .setTTL(ttlSeconds);
    }

    private static void respond(
            Exchange exchange,
            CompletableFuture<Etcd.LeaseResponse.Builder> found,
            Supplier<Etcd.LeaseResponse.Builder> notFound) {
        exchange.respondWhen(
                found.exceptionallyCompose(failure -> LeaderTracker.unwrap(failure) instanceof ApiException error
                                && error.code() == ErrorCode.SESSION_LOST
                        ? CompletableFuture.completedFuture(notFound.get())
                        : CompletableFuture.failedFuture(failure)),
                response -> EtcdResponses.respond(exchange, response));
    }
}
