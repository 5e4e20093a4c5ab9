package io.raftkv.http;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.auth.Caller;
import io.raftkv.auth.CallerKind;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.server.Request;

/** Enforces the rate and concurrency limits, rejecting requests before any work is done for them. */
public final class AdmissionControl {
    /** Enough for four followers, each forwarding on all of its connections. */
    public static final int RESERVED_FOR_MEMBERS = 1024;

    private final InFlightRequests inFlight;
    private final ConnectionLimiter connections;
    private final ClientRateLimiter rateLimiter;
    private final ForwardingAuthenticator mark;

    /** @param mark identifies requests that another member has already admitted */
    public AdmissionControl(
            InFlightRequests inFlight,
            ConnectionLimiter connections,
            ClientRateLimiter rateLimiter,
            ForwardingAuthenticator mark) {
        this.inFlight = inFlight;
        this.connections = connections;
        this.rateLimiter = rateLimiter;
        this.mark = mark;
    }

    /** @throws ApiException OVERLOADED or RATE_LIMITED */
    void check(Exchange exchange) {
        Request request = exchange.request();
        if (exchange.route().mayWait(exchange.target().query())) {
            inFlight.park(exchange);
        }
        // The forwarding node has already counted this request. Here, all of its clients would share one rate limit.
        if (mark.isVerifiedIn(request.getHeaders())) {
            return;
        }
        if (!rateLimiter.admit(request.getConnectionMetaData().getRemoteSocketAddress())) {
            throw new ApiException(
                    ErrorCode.RATE_LIMITED,
                    "more than limits.rate_limit = " + rateLimiter.perSecond() + " requests per second");
        }
    }

    /**
     * Limits the number of in-flight requests; idle connections never cause a rejection. Must be called after
     * authentication, because members and administrators may exceed the limit, and operational routes may exceed it
     * further.
     *
     * @throws ApiException OVERLOADED
     */
    void checkCapacity(Exchange exchange) {
        HttpFields headers = exchange.request().getHeaders();
        Caller caller = exchange.caller();
        boolean member = mark.canVerify() ? mark.isVerifiedIn(headers) : ForwardingAuthenticator.isPresentIn(headers);
        boolean authenticated = caller.kind() == CallerKind.TOKEN || caller.kind() == CallerKind.JWT;
        if (member || exchange.isFromMember()) {
            exchange.connection().socket().markAsMember();
        } else if (connections.isNearlyExhausted()) {
            exchange.response().header(HttpFields.CONNECTION_CLOSE);
        }
        int limit = Math.min(connections.max(), InFlightRequests.EXCHANGES_MAX);
        if (!exchange.route().isData()) {
            limit += RESERVED_FOR_MEMBERS + ConnectionLimiter.RESERVED_FOR_OPERATIONS;
        } else if (member || (authenticated && caller.hasRole(Role.ADMIN))) {
            limit += RESERVED_FOR_MEMBERS;
        }
        if (!exchange.isParked() && inFlight.count() > limit) {
            throw new ApiException(
                    ErrorCode.OVERLOADED,
                    "more than " + limit + " requests at once (limits.max_connections = " + connections.max() + ")");
        }
    }
}
