package io.raftkv.http;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.auth.AuthException;
import io.raftkv.auth.Authenticator;
import io.raftkv.auth.Caller;
import io.raftkv.auth.CallerKind;
import io.raftkv.http.endpoint.AuthorizingKvService;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpHeader;

/** Who sends a request, and whether its route is for them. Which keys are theirs is for {@link AuthorizingKvService} to say. */
public final class AccessControl {
    /** Of one address. Beyond them it may not try further JWTs, which are slow to check; nobody is locked out by that. */
    public static final int FAILURES_PER_SECOND = 100;

    private static final int IPV6_PREFIX_BYTES = 8;

    private final Authenticator authenticator;
    private final boolean anonymousAdmin;
    private final OriginCheck originCheck;
    private final ClientRateLimiter failureLimiter;

    public AccessControl(
            Authenticator authenticator,
            boolean anonymousAdmin,
            OriginCheck originCheck,
            ClientRateLimiter failureLimiter) {
        this.authenticator = authenticator;
        this.anonymousAdmin = anonymousAdmin;
        this.originCheck = originCheck;
        this.failureLimiter = failureLimiter;
    }

    /** @throws ApiException if a foreign web page sent it, or this is not the time to check its credentials */
    void check(Exchange exchange, Route route) throws AuthException {
        if (route.role() == Role.PUBLIC || !authenticator.enabled()) {
            originCheck.check(exchange.method(), exchange.request().getHeaders());
        }
        if (route.role() == Role.PUBLIC) {
            return;
        }
        String authorization = exchange.header(HttpHeader.AUTHORIZATION);
        long changes = authenticator.changeCount();
        Caller caller = authenticate(exchange, authorization);
        if (caller.kind() == CallerKind.TOLERATED) {
            originCheck.check(exchange.method(), exchange.request().getHeaders());
        }
        exchange.caller(caller);
        if (authenticator.enabled()
                && !anonymousAdmin
                && (route.effect() == RouteEffect.READS || exchange.isParked())) {
            exchange.setAuthRecheck(new AuthRecheck(authorization, caller, changes));
        }
        boolean allowed = switch (route.audience()) {
            case ROLE -> caller.hasRole(route.role());
            case PER_KEY ->
                caller.hasRole(route.role()) || !caller.prefixesOf(route.role()).isEmpty();
            case MEMBERS_TOO -> {
                exchange.fromMember(authenticator.isMember(authorization));
                yield caller.hasRole(route.role()) || caller.kind() == CallerKind.CLUSTER_TOKEN;
            }
        };
        if (!allowed) {
            throw Authenticator.missingRole(caller, route.role());
        }
    }

    /**
     * Whether credentials still give what they gave. A node that is behind catches up before it answers a read, and may
     * learn on the way that the token was revoked; a watch outlasts many such changes.
     */
    private final class AuthRecheck implements BooleanSupplier {
        private final String authorization;
        private Caller caller;
        private long changeCount;

        AuthRecheck(String authorization, Caller caller, long changeCount) {
            this.authorization = authorization;
            this.caller = caller;
            this.changeCount = changeCount;
        }

        @Override
        public synchronized boolean getAsBoolean() {
            long currentChangeCount = authenticator.changeCount();
            if (currentChangeCount == changeCount && !authenticator.hasExpired(caller)) {
                return true;
            }
            try {
                Caller currentCaller = authenticator.authenticate(authorization);
                if (!currentCaller.grants().equals(caller.grants())) {
                    return false;
                }
                caller = currentCaller;
                changeCount = currentChangeCount;
                return true;
            } catch (AuthException | ApiException revoked) {
                return false;
            }
        }
    }

    private Caller authenticate(Exchange exchange, String authorization) throws AuthException {
        if (!authenticator.enabled()) {
            return authenticator.authenticate(authorization);
        }
        if (anonymousAdmin) {
            return authenticateLeniently(authorization);
        }
        InetSocketAddress network = network(exchange);
        if (failureLimiter.isExhausted(network) && authenticator.isExpensiveToVerify(authorization)) {
            throw new ApiException(ErrorCode.RATE_LIMITED, "too many failed authentication attempts from this address");
        }
        try {
            return authenticator.authenticate(authorization);
        } catch (AuthException rejected) {
            failureLimiter.admit(network);
            throw rejected;
        }
    }

    /** Wrong credentials count as none: an open node served them too. */
    private Caller authenticateLeniently(String authorization) {
        try {
            Caller caller = authenticator.authenticate(authorization);
            return caller.kind() == CallerKind.NONE ? Caller.TOLERATED : caller;
        } catch (AuthException invalid) {
            return Caller.TOLERATED;
        }
    }

    /** Whoever has one IPv6 address has a whole /64. */
    private static InetSocketAddress network(Exchange exchange) {
        InetSocketAddress client =
                (InetSocketAddress) exchange.request().getConnectionMetaData().getRemoteSocketAddress();
        byte[] bytes = client.getAddress().getAddress();
        if (bytes.length <= IPV6_PREFIX_BYTES) {
            return client;
        }
        Arrays.fill(bytes, IPV6_PREFIX_BYTES, bytes.length, (byte) 0);
        try {
            return new InetSocketAddress(InetAddress.getByAddress(bytes), 0);
        } catch (UnknownHostException impossible) {
            return client;
        }
    }
}
