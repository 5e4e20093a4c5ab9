package io.raftkv.auth;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenSecret;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Turns the {@code Authorization} header of a request into a {@link Caller}: by a stored token, a JWT, or the token that the
 * members of a cluster share. Never waits; safe for any thread.
 */
public final class Authenticator {
    private static final String SCHEME = "Bearer ";

    private final Optional<Jwts> jwts;
    private final List<byte[]> clusterTokens;
    private final TokenStore tokenStore;
    private final Clock clock;

    private Authenticator(Optional<Jwts> jwts, List<String> clusterTokens, TokenStore tokenStore, Clock clock) {
        this.jwts = jwts;
        this.clusterTokens = clusterTokens.stream()
                .map(token -> token.getBytes(StandardCharsets.UTF_8))
                .toList();
        this.tokenStore = tokenStore;
        this.clock = clock;
    }

    /** Access control is off: everybody may do everything. @param clusterTokens see {@link #isMember} */
    public static Authenticator disabled(List<String> clusterTokens) {
        return new Authenticator(Optional.empty(), clusterTokens, TokenStore.NONE, Clock.systemUTC());
    }

    /** @param clusterTokens shared by the members of a cluster: two while they change over to a new one */
    public static Authenticator create(Jwts jwts, List<String> clusterTokens, TokenStore tokenStore, Clock clock) {
        return new Authenticator(Optional.of(jwts), clusterTokens, tokenStore, clock);
    }

    public boolean enabled() {
        return jwts.isPresent();
    }

    /**
     * Who sends this request.
     *
     * @param authorization the header's value, {@code null} when there was none
     * @throws AuthException if there are credentials and they are not valid
     * @throws ApiException NOT_READY if this node cannot know yet
     */
    public Caller authenticate(String authorization) throws AuthException {
        if (jwts.isEmpty()) {
            return Caller.UNRESTRICTED;
        }
        if (authorization == null || authorization.isBlank()) {
            return Caller.ANONYMOUS;
        }
        String credential = credential(authorization)
                .orElseThrow(() -> new AuthException(
                        AuthFailure.BAD_TOKEN, "send the credentials as: Authorization: Bearer TOKEN"));
        if (isClusterToken(credential)) {
            return Caller.MEMBER;
        }
        if (TokenSecret.hasTokenPrefix(credential)) {
            return authenticateToken(TokenSecret.hash(credential));
        }
        VerifiedJwt jwt = jwts.get().verify(credential);
        if (jwt.issuedMillis() <= tokenStore.revokedBefore(jwt.caller().name())) {
            throw AuthException.invalidToken();
        }
        return jwt.caller();
    }

    private Caller authenticateToken(String sha256) throws AuthException {
        Optional<StoredToken> found = tokenStore.find(sha256);
        if (found.isEmpty()) {
            if (!tokenStore.isCaughtUp()) {
                throw new ApiException(
                        ErrorCode.NOT_READY,
                        "this node has not caught up since it started and may not have this token yet."
                                + " If there is no leader, use: raftkvctl login --host");
            }
            throw AuthException.invalidToken();
        }
        StoredToken token = found.get();
        long now = clock.millis();
        SecretHash secret = token.secrets().get(token.secrets().get(0).sha256().equals(sha256) ? 0 : 1);
        boolean superseded = secret.untilMs() != null;
        if (superseded && now >= secret.untilMs()) {
            throw AuthException.invalidToken();
        }
        if (token.expiresMs() != null && now >= token.expiresMs()) {
            throw AuthException.expired();
        }
        tokenStore.recordUse(token.name(), now);
        boolean secretExpiresFirst = superseded && (token.expiresMs() == null || secret.untilMs() < token.expiresMs());
        return new Caller(
                token.name(),
                CallerKind.TOKEN,
                token.grants(),
                secretExpiresFirst ? secret.untilMs() : token.expiresMs(),
                superseded);
    }

    /** Whether this node has caught up since its start. */
    public boolean isCaughtUp() {
        return tokenStore.isCaughtUp();
    }

    /** While this stays the same, no credentials were revoked here. */
    public long changeCount() {
        return tokenStore.changeCount();
    }

    /** Whether the time is over for which this caller was authenticated. */
    public boolean hasExpired(Caller caller) {
        return caller.expiresMillis() != null && clock.millis() >= caller.expiresMillis();
    }

    /** Whether checking this would take twenty times as long as usual: only a JWT that was never seen does. */
    public boolean isExpensiveToVerify(String authorization) {
        return jwts.isPresent()
                && credential(authorization).filter(jwts.get()::isUncached).isPresent();
    }

    /**
     * Whether the sender has the cluster token, or there is none to have. An address is sent that token only if somebody who
     * has it named the address, whether or not access control is on.
     */
    public boolean isMember(String authorization) {
        return clusterTokens.isEmpty()
                || credential(authorization).filter(this::isClusterToken).isPresent();
    }

    /** The refusal of a caller who lacks this role. */
    public static AuthException missingRole(Caller caller, Role required) {
        if (caller.kind() == CallerKind.NONE) {
            return new AuthException(AuthFailure.MISSING, "this request needs a token: Authorization: Bearer TOKEN");
        }
        String grantedRoles = caller.kind() == CallerKind.CLUSTER_TOKEN
                ? "cluster member"
                : caller.grants().stream().map(Grant::describe).collect(Collectors.joining(", "));
        return new AuthException(
                AuthFailure.FORBIDDEN,
                "this request needs the role " + required.label() + ", but the token's role is " + grantedRoles);
    }

    private static Optional<String> credential(String authorization) {
        return authorization != null && authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                ? Optional.of(authorization.substring(SCHEME.length()).trim())
                : Optional.empty();
    }

    private boolean isClusterToken(String credential) {
        byte[] presented = credential.getBytes(StandardCharsets.UTF_8);
        boolean found = false;
        for (byte[] token : clusterTokens) {
            found |= MessageDigest.isEqual(token, presented); // takes the same time wherever the two differ
        }
        return found;
    }
}
