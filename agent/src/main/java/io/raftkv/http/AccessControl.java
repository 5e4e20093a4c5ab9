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

    private static final int NETWORK_BYTES_OF_IPV6 = 8;

    private final Authenticator authenticator;
    private final boolean anonymousAdmin;
    private final OriginCheck browsers;
    private final ClientRateLimiter failures;

    public AccessControl(
            Authenticator authenticator, boolean anonymousAdmin, OriginCheck browsers, ClientRateLimiter failures) {
        this.authenticator = authenticator;
        this.anonymousAdmin = anonymousAdmin;
        this.browsers = browsers;
        this.failures = failures;
    }

    /** @throws ApiException if a foreign web page sent it, or this is not the time to check its credentials */
    void check(Exchange exchange, Route route) throws AuthException {
        if (route.role() == Role.PUBLIC || !authenticator.enabled()) {
            browsers.check(exchange.method(), exchange.request().getHeaders());
        }
        if (route.role() == Role.PUBLIC) {
            return;
        }
        String authorization = exchange.header(HttpHeader.AUTHORIZATION);
        long changes = authenticator.changes();
        Caller caller = authenticate(exchange, authorization);
        if (caller.kind() == CallerKind.TOLERATED) {
            browsers.check(exchange.method(), exchange.request().getHeaders());
        }
        exchange.caller(caller);
        if (authenticator.enabled()
                && !anonymousAdmin
                && (route.effect() == RouteEffect.READS || exchange.isParked())) {
            exchange.showsOnlyIf(new AuthRecheck(authorization, caller, changes));
        }
        boolean allowed = switch (route.audience()) {
            case ROLE -> caller.has(route.role());
            case PER_KEY ->
                caller.has(route.role()) || !caller.prefixesOf(route.role()).isEmpty();
            case MEMBERS_TOO -> {
                exchange.fromMember(authenticator.isMember(authorization));
                yield caller.has(route.role()) || caller.kind() == CallerKind.CLUSTER_TOKEN;
            }
        };
        if (!allowed) {
            throw Authenticator.lacking(caller, route.role());
        }
    }

    /**
     * Whether credentials still give what they gave. A node that is behind catches up before it answers a read, and may
     * learn on the way that the token was revoked; a watch outlasts many such changes.
     */
    private final class AuthRecheck implements BooleanSupplier {
        private final String authorization;
        private Caller caller;
        private long changes;

        AuthRecheck(String authorization, Caller caller, long changes) {
            this.authorization = authorization;
            this.caller = caller;
            this.changes = changes;
        }

        @Override
        public synchronized boolean getAsBoolean() {
            long changesNow = authenticator.changes();
            if (changesNow == changes && !authenticator.hasExpired(caller)) {
                return true;
            }
            try {
                Caller now = authenticator.authenticate(authorization);
                if (!now.grants().equals(caller.grants())) {
                    return false;
                }
                caller = now;
                changes = changesNow;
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
            return provenOrTolerated(authorization);
        }
        InetSocketAddress network = network(exchange);
        if (failures.isExhausted(network) && authenticator.isCostly(authorization)) {
            throw new ApiException(ErrorCode.RATE_LIMITED, "too many failed authentication attempts from this address");
        }
        try {
            return authenticator.authenticate(authorization);
        } catch (AuthException refused) {
            failures.admit(network);
            throw refused;
        }
    }

    /** Wrong credentials count as none: an open node served them too. */
    private Caller provenOrTolerated(String authorization) {
        try {
            Caller caller = authenticator.authenticate(authorization);
            return caller.kind() == CallerKind.NONE ? Caller.TOLERATED : caller;
        } catch (AuthException wrong) {
            return Caller.TOLERATED;
        }
    }

    /** Whoever has one IPv6 address has a whole /64. */
    private static InetSocketAddress network(Exchange exchange) {
        InetSocketAddress client =
                (InetSocketAddress) exchange.request().getConnectionMetaData().getRemoteSocketAddress();
        byte[] bytes = client.getAddress().getAddress();
        if (bytes.length <= NETWORK_BYTES_OF_IPV6) {
            return client;
        }
        Arrays.fill(bytes, NETWORK_BYTES_OF_IPV6, bytes.length, (byte) 0);
        try {
            return new InetSocketAddress(InetAddress.getByAddress(bytes), 0);
        } catch (UnknownHostException impossible) {
            return client;
        }
    }
}
