package io.raftkv.http.access;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.auth.AuthException;
import io.raftkv.auth.Authenticator;
import io.raftkv.auth.Caller;
import io.raftkv.auth.CallerKind;
import io.raftkv.http.Exchange;
import io.raftkv.http.ForwardingAuthenticator;
import io.raftkv.http.Route;
import io.raftkv.http.endpoint.AuthorizingKvService;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpFields;

/**
 * Authenticates a request and authorizes it for its route. {@link AuthorizingKvService} handles per-key authorization.
 */
public final class AccessControl {
    /**
     * The authentication failures allowed per address. Beyond this rate, only uncached JWTs are rejected, because they
     * are slow to verify; clients with other valid credentials are not locked out.
     */
    public static final int FAILURES_PER_SECOND = 100;

    private static final int IPV6_PREFIX_BYTES = 8;

    private final Authenticator authenticator;
    private final boolean anonymousAdmin;
    private final OriginCheck originCheck;
    private final ForwardingAuthenticator mark;
    private final ClientRateLimiter failureLimiter;

    public AccessControl(
            Authenticator authenticator,
            boolean anonymousAdmin,
            OriginCheck originCheck,
            ClientRateLimiter failureLimiter,
            ForwardingAuthenticator mark) {
        this.mark = mark;
        this.authenticator = authenticator;
        this.anonymousAdmin = anonymousAdmin;
        this.originCheck = originCheck;
        this.failureLimiter = failureLimiter;
    }

    /**
     * Returns whether a member forwarded a request. Proof is required unless anonymous clients are administrators
     * anyway: during an access migration, a member may lack the cluster token, or may not send it yet.
     */
    public boolean isForwarded(HttpFields headers) {
        return authenticator.enabled() && !anonymousAdmin
                ? mark.isVerifiedIn(headers)
                : ForwardingAuthenticator.isPresentIn(headers);
    }

    /**
     * Checks access to a route.
     *
     * @throws ApiException if the request comes from a cross-origin web page, or its credentials cannot be checked at
     *     the moment
     */
    public void check(Exchange exchange, Route route) throws AuthException {
        if (route.role() == Role.PUBLIC || !authenticator.enabled()) {
            originCheck.check(exchange.method(), exchange.request().getHeaders());
        }
        if (route.role() == Role.PUBLIC) {
            return;
        }
        Credentials credentials = new Credentials(exchange.authorization(), certificateName(exchange));
        long changes = authenticator.changeCount();
        Caller caller = authenticate(exchange, credentials);
        if (caller.kind() == CallerKind.TOLERATED) {
            originCheck.check(exchange.method(), exchange.request().getHeaders());
        } else if (credentials.authorization() == null) {
            originCheck.checkSite(exchange.method(), exchange.request().getHeaders());
        }
        exchange.caller(caller);
        boolean mayOnlyRead = !route.writes() || route.role() == Role.READ;
        boolean mayWait = exchange.isParked() || exchange.protocol().waitsAtLimits();
        if (authenticator.enabled() && !anonymousAdmin && (mayOnlyRead || mayWait)) {
            exchange.setAuthRecheck(new AuthRecheck(credentials, caller, changes));
        }
        if (route.admitsMembers()) {
            exchange.fromMember(authenticator.isMember(credentials.authorization()));
        }
        boolean allowed = caller.hasRole(route.role())
                || (route.isPerKey() && !caller.prefixesOf(route.role()).isEmpty())
                || (route.admitsMembers() && caller.kind() == CallerKind.CLUSTER_TOKEN);
        if (!allowed) {
            throw Authenticator.missingRole(caller, route.role());
        }
    }

    /**
     * Rechecks that credentials have lost no grant. A lagging node may apply a revocation while catching up for
     * a read, and a watch can outlive many token changes.
     */
    private final class AuthRecheck implements BooleanSupplier {
        private final Credentials credentials;
        private Caller caller;
        private long changeCount;

        AuthRecheck(Credentials credentials, Caller caller, long changeCount) {
            this.credentials = credentials;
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
                Caller currentCaller = credentials.authenticate(authenticator);
                if (!currentCaller.grants().containsAll(caller.grants())) {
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

    /** Only the etcd API accepts certificates: from its own port, or as a name that a follower has signed and sent over TLS. */
    private String certificateName(Exchange exchange) {
        if (!exchange.protocol().acceptsCertificates() || !exchange.connection().isEncrypted()) {
            return null;
        }
        return exchange.connection()
                .certificateName()
                .or(() -> mark.verifiedIdentity(exchange.request().getHeaders()))
                .orElse(null);
    }

    private Caller authenticate(Exchange exchange, Credentials credentials) throws AuthException {
        if (!authenticator.enabled()) {
            return credentials.authenticate(authenticator);
        }
        if (anonymousAdmin) {
            return authenticateLeniently(credentials);
        }
        InetSocketAddress network = network(exchange);
        if (failureLimiter.isExhausted(network) && authenticator.isExpensiveToVerify(credentials.authorization())) {
            throw new ApiException(ErrorCode.RATE_LIMITED, "too many failed authentication attempts from this address");
        }
        try {
            return credentials.authenticate(authenticator);
        } catch (AuthException rejected) {
            failureLimiter.admit(network);
            exchange.recordRejection(rejected);
            throw rejected;
        }
    }

    /** Treats invalid credentials as absent, because an unsecured node would also have served the request. */
    private Caller authenticateLeniently(Credentials credentials) {
        try {
            Caller caller = credentials.authenticate(authenticator);
            return caller.kind() == CallerKind.NONE ? Caller.TOLERATED : caller;
        } catch (AuthException invalid) {
            return Caller.TOLERATED;
        }
    }

    /**
     * Returns the rate-limiting key. IPv6 addresses are grouped by /64, because one client controls the entire prefix.
     */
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
