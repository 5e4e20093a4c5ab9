package io.raftkv.http.access;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.usage.LimitKind;
import io.raftkv.auth.Caller;
import io.raftkv.auth.CallerKind;
import io.raftkv.http.ClientConnection;
import io.raftkv.http.Exchange;
import io.raftkv.http.ForwardingAuthenticator;
import io.raftkv.http.InFlightRequests;
import io.raftkv.http.Route;
import io.raftkv.http.ServerLimits;
import io.raftkv.http.codec.RoutePaths;
import io.raftkv.limit.Client;
import io.raftkv.limit.LimitLog;
import io.raftkv.limit.SharedLimit;
import java.util.List;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.server.Request;

/** Enforces the rate and concurrency limits, rejecting requests before any work is done for them. */
public final class AdmissionControl {

    private final InFlightRequests inFlight;
    private final ConnectionLimiter connections;
    private final ClientRateLimiter rateLimiter;
    private final ForwardingAuthenticator mark;
    private final LimitLog log;

    /** @param mark identifies requests that another member has already admitted */
    public AdmissionControl(
            InFlightRequests inFlight,
            ConnectionLimiter connections,
            ClientRateLimiter rateLimiter,
            ForwardingAuthenticator mark,
            LimitLog log) {
        this.inFlight = inFlight;
        this.connections = connections;
        this.rateLimiter = rateLimiter;
        this.mark = mark;
        this.log = log;
    }

    /** @throws ApiException RATE_LIMITED */
    public void check(Exchange exchange) {
        Request request = exchange.request();
        if (exchange.route().mayWait(exchange.target().query())) {
            inFlight.park(exchange);
        }
        // The forwarding node has already counted this request. Here, all of its clients would share one rate limit.
        if (mark.isVerifiedIn(request.getHeaders())) {
            return;
        }
        if (!rateLimiter.admit(request.getConnectionMetaData().getRemoteSocketAddress())) {
            log.recordRejection(
                    LimitKind.REQUEST_RATE,
                    rateLimiter.perSecond(),
                    () -> Client.ofAddress(exchange.connection().remoteAddress())
                            .using(rateLimiter.perSecond()));
            throw new ApiException(
                    ErrorCode.RATE_LIMITED,
                    "more than limits.rate_limit = " + rateLimiter.perSecond() + " requests per second");
        }
    }

    /** Determines whose share of the limits an authenticated request uses. */
    public void identifyClient(Exchange exchange) {
        Client client = clientOf(exchange);
        exchange.connection().socket().recordClient(client);
        Route route = exchange.route();
        boolean control = !route.isPerKey() || exchange.protocol().isRenewal(route);
        exchange.client(control ? client.forControl() : client);
    }

    /**
     * Takes a slot for the request or its watch. Idle connections never cause a rejection.
     *
     * @throws ApiException OVERLOADED
     */
    public void checkCapacity(Exchange exchange) {
        HttpFields headers = exchange.request().getHeaders();
        boolean member = exchange.isFromMember()
                || (mark.canVerify() ? mark.isVerifiedIn(headers) : ForwardingAuthenticator.isPresentIn(headers));
        if (member) {
            exchange.connection().socket().markAsMember();
        } else if (!exchange.connection().isRpc() && connections.isNearlyExhausted()) {
            exchange.response().header(HttpFields.CONNECTION_CLOSE);
        }
        exchange.requestSlot(limitsFor(exchange, member));
    }

    /**
     * Without a token, only an HTTP/2 connection is a client of its own. An HTTP/1.1 connection carries one request at a
     * time, so each connection of a heavy client would appear to use little.
     */
    private Client clientOf(Exchange exchange) {
        ClientConnection connection = exchange.connection();
        if (hasToken(exchange.caller())) {
            return Client.ofToken(exchange.caller().name());
        }
        if (connection.isMultiplexed()) {
            return connection.socket().asClient();
        }
        String origin =
                exchange.isForwarded() ? mark.clientAddress(exchange.request().getHeaders()) : null;
        return Client.ofAddress(origin == null ? connection.remoteAddress() : origin);
    }

    private static List<SharedLimit> limitsFor(Exchange exchange, boolean member) {
        ServerLimits limits = exchange.context().limits();
        boolean control = exchange.client().control();
        if (exchange.isParked()) {
            return List.of(control ? limits.renewalStreams() : limits.watches());
        }
        if (exchange.route().template().equals(RoutePaths.ETCD_AUTHENTICATE)) {
            return List.of(limits.logins());
        }
        if (member || (hasToken(exchange.caller()) && exchange.caller().hasRole(Role.ADMIN))) {
            return control
                    ? List.of(limits.requests(), limits.memberRequests(), limits.controlRequests())
                    : List.of(limits.requests(), limits.memberRequests());
        }
        return control ? List.of(limits.requests(), limits.controlRequests()) : List.of(limits.requests());
    }

    private static boolean hasToken(Caller caller) {
        return caller.kind() == CallerKind.TOKEN || caller.kind() == CallerKind.JWT;
    }
}
