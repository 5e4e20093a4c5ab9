package io.raftkv.http.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.SessionOptions;
import io.raftkv.http.ConsulError;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.TransactionService;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.node.member.ClusterService;
import io.raftkv.statemachine.SessionRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Serves {@code /v1/session/}. The leader serves changes and renewals, and any node serves reads. */
record ConsulSessionEndpoints(
        SessionService sessions,
        TransactionService views,
        ClusterService cluster,
        SessionUuids uuids,
        ListResponder lists) {
    /** Sessions cannot be watched. Delaying a blocking query keeps its client from polling in a tight loop. */
    private static final long BLOCK_MILLIS_MAX = 1000;

    void create(Exchange exchange) {
        SessionCreateRequest request = SessionCreateRequest.parse(
                ConsulJson.parse(exchange.body(), exchange.memory()),
                exchange.contactedNode(),
                id -> cluster.nodes().nodes().stream()
                        .anyMatch(member -> member.id().equals(id)));
        if (exchange.tryMarkSubmitted()) {
            exchange.respondWhen(
                    sessions.open(exchange.caller(), request.ttl(), request.name(), request.options()),
                    session -> exchange.respondJson(200, Map.of("ID", uuids.format(session.id()))));
        }
    }

    void renew(Exchange exchange) {
        exchange.respondWhen(
                sessions.renew(exchange.caller(), id(exchange))
                        .thenApply(Optional::of)
                        .exceptionally(failure -> ifLost(failure, Optional.empty())),
                renewed -> renewed.ifPresentOrElse(
                        session -> exchange.respondJson(
                                200,
                                List.of(toJson(session.id(), session.name(), session.ttlMillis(), session.options()))),
                        () -> exchange.respond(
                                404, ConsulError.TEXT, "Session not found".getBytes(StandardCharsets.UTF_8))));
    }

    /** Succeeds for a session that has already ended, but not for an active session of another token. */
    void destroy(Exchange exchange) {
        long id = id(exchange);
        if (!exchange.tryMarkSubmitted()) {
            return;
        }
        CompletableFuture<Boolean> ended = sessions.close(exchange.caller(), id)
                .thenApply(done -> true)
                .exceptionally(failure -> ifLost(failure, false))
                .thenCompose(closed -> closed
                        ? CompletableFuture.completedFuture(true)
                        : views.lookUp(
                                ReadConsistency.STALE,
                                view -> SessionRecord.readActive(view, id).isEmpty()));
        exchange.respondWhen(ended, gone -> {
            if (!gone) {
                throw new ApiException(ErrorCode.FORBIDDEN, "the session belongs to another token");
            }
            ConsulResponses.respondBoolean(exchange, true);
        });
    }

    void info(Exchange exchange) {
        read(exchange, KeyRange.only(SessionRecord.key(id(exchange))), session -> true);
    }

    void list(Exchange exchange) {
        read(exchange, SessionRecord.ALL, session -> true);
    }

    void listForNode(Exchange exchange) {
        Bytes node = exchange.pathVariable();
        if (node.isEmpty()) {
            throw QueryParameters.badRequest("Missing node name");
        }
        read(
                exchange,
                SessionRecord.ALL,
                session -> session.options() != null
                        && session.options().nodeLabel().equals(node));
    }

    private void read(Exchange exchange, KeyRange records, Predicate<SessionRecord> filter) {
        ReadConsistency consistency = ConsulRequests.consistency(exchange);
        long knownIndex = ConsulRequests.knownIndex(exchange);
        long delayMillis =
                Math.min(BLOCK_MILLIS_MAX, ConsulRequests.waitTime(exchange).toMillis());
        Listing listing = listing(records, filter, exchange.caller());
        CompletableFuture<Boolean> unchanged = knownIndex == 0
                ? CompletableFuture.completedFuture(false)
                : views.lookUp(consistency, view -> listing.index(view) <= knownIndex);
        exchange.respondOnFailure(unchanged
                .thenCompose(waits -> waits ? delay(delayMillis) : CompletableFuture.completedFuture(null))
                .thenCompose(waited -> lists.start(exchange, listing, consistency)));
    }

    private static CompletableFuture<Void> delay(long millis) {
        return new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
    }

    private Listing listing(KeyRange records, Predicate<SessionRecord> filter, Caller caller) {
        return (view, list) -> view.scan(KeyNamespace.SYSTEM, list.remaining(records), false, (key, stored) -> {
            SessionRecord session = SessionRecord.decode(stored);
            if (!session.hasEnded()
                    && filter.test(session)
                    && SessionService.canAccess(caller, Role.READ, session.by().toUtf8())) {
                JsonNode element = toJson(
                        SessionRecord.idOf(key), session.name().toUtf8(), session.ttlMillis(), session.options());
                list.add(json -> json.writeTree(element), key.successor());
            }
            return !list.isFull();
        });
    }

    /** @param options {@code null} for a native session, which is shown with the TTL that would last equally long */
    private JsonNode toJson(long id, String name, long ttlMillis, SessionOptions options) {
        SessionOptions shown =
                options != null ? options : new SessionOptions(false, 0, Bytes.utf8(ttlMillis / 2 + "ms"), Bytes.EMPTY);
        ObjectNode json = Json.mapper()
                .createObjectNode()
                .put("ID", uuids.format(id))
                .put("Name", name)
                .put("Node", shown.nodeLabel().toUtf8())
                .put("LockDelay", shown.lockDelayNanos())
                .put("Behavior", shown.releasesKeys() ? "release" : "delete")
                .put("TTL", shown.ttlLabel().toUtf8());
        json.putArray("NodeChecks").add(SessionCreateRequest.NODE_CHECK);
        return json.putNull("ServiceChecks").put("CreateIndex", id).put("ModifyIndex", id);
    }

    private long id(Exchange exchange) {
        Bytes text = exchange.pathVariable();
        if (text.isEmpty()) {
            throw QueryParameters.badRequest("Missing session");
        }
        return uuids.parse(text.toUtf8());
    }

    /** Returns the fallback if the failure means that the session is lost, and rethrows any other failure. */
    private static <T> T ifLost(Throwable failure, T fallback) {
        Throwable cause = LeaderTracker.unwrap(failure);
        if (cause instanceof ApiException error && error.code() == ErrorCode.SESSION_LOST) {
            return fallback;
        }
        throw new CompletionException(cause);
    }
}
