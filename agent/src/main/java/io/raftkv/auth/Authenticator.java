package io.raftkv.auth;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.SecretOrigin;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokenSecretFormat;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Resolves a request's {@code Authorization} header to a {@link Caller}, using a stored token, a JWT or the cluster
 * token. Thread-safe and nonblocking.
 */
public final class Authenticator {
    private static final String SCHEME = "Bearer ";

    private final Optional<JwtCodec> jwts;
    private final List<byte[]> clusterTokens;
    private final TokenLookup tokenStore;
    private final Clock clock;

    private Authenticator(Optional<JwtCodec> jwts, List<String> clusterTokens, TokenLookup tokenStore, Clock clock) {
        this.jwts = jwts;
        this.clusterTokens = clusterTokens.stream()
                .map(token -> token.getBytes(StandardCharsets.UTF_8))
                .toList();
        this.tokenStore = tokenStore;
        this.clock = clock;
    }

    /**
     * Returns an authenticator with access control disabled, which grants every caller full access.
     *
     * @param clusterTokens see {@link #isMember}
     */
    public static Authenticator disabled(List<String> clusterTokens) {
        return new Authenticator(Optional.empty(), clusterTokens, TokenLookup.NONE, Clock.systemUTC());
    }

    /**
     * Returns an authenticator with access control enabled.
     *
     * @param clusterTokens the accepted cluster tokens; two during a rotation
     */
    public static Authenticator create(JwtCodec jwts, List<String> clusterTokens, TokenLookup tokenStore, Clock clock) {
        return new Authenticator(Optional.of(jwts), clusterTokens, tokenStore, clock);
    }

    public boolean enabled() {
        return jwts.isPresent();
    }

    /**
     * Identifies the caller of a request.
     *
     * @param authorization the header value, or {@code null} if absent
     * @throws AuthException if credentials are present but invalid
     * @throws ApiException if the token is unknown and this node is fenced or has not caught up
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
                        AuthFailureReason.BAD_TOKEN, "send the credentials as: Authorization: Bearer TOKEN"));
        if (isClusterToken(credential)) {
            return Caller.MEMBER;
        }
        if (TokenSecretFormat.hasTokenPrefix(credential)) {
            return authenticateToken(TokenSecretFormat.hash(credential));
        }
        VerifiedJwt jwt = jwts.get().verify(credential);
        if (jwt.issuedMillis() <= tokenStore.revokedBefore(jwt.caller().name())) {
            throw AuthException.invalidToken().attributedTo(jwt.caller().name());
        }
        return jwt.caller();
    }

    /** Identifies a caller by the common name of its verified certificate. It fails as {@link #authenticate} does. */
    public Caller authenticateCertificate(String commonName) throws AuthException {
        if (jwts.isEmpty()) {
            return Caller.UNRESTRICTED;
        }
        try {
            return authenticateToken(TokenSecretFormat.certificateHash(commonName));
        } catch (AuthException e) {
            throw new AuthException(
                            e.failure(),
                            "the client certificate has no valid token. Remedy: "
                                    + command("raftkvctl token create %s", commonName)
                                    + " --certificate, with its grants")
                    .attributedTo(commonName);
        }
    }

    private Caller authenticateToken(String sha256) throws AuthException {
        Optional<StoredToken> found = tokenStore.find(sha256);
        if (found.isEmpty()) {
            Optional<ApiException> fence = tokenStore.fenceRejection();
            if (fence.isPresent()) {
                throw fence.get();
            }
            if (!tokenStore.isCaughtUp()) {
                throw new ApiException(
                        ErrorCode.NOT_READY,
                        "this node has not caught up since it started and may not have this token yet."
                                + " If there is no leader, use: raftkvctl login --host");
            }
            throw AuthException.invalidToken()
                    .attributedTo(
                            tokenStore.origin(sha256).map(SecretOrigin::token).orElse(null));
        }
        StoredToken token = found.get();
        long now = clock.millis();
        SecretHash secret = token.secrets().get(token.secrets().get(0).sha256().equals(sha256) ? 0 : 1);
        boolean superseded = secret.untilMs() != null;
        if (superseded && now >= secret.untilMs()) {
            throw AuthException.invalidToken().attributedTo(token.name());
        }
        if (token.hasExpired(now)) {
            throw AuthException.expired().attributedTo(token.name());
        }
        tokenStore.recordUse(token.name(), now);
        boolean secretExpiresFirst = superseded && (token.expiresMs() == null || secret.untilMs() < token.expiresMs());
        return new Caller(
                token.name(),
                CallerKind.TOKEN,
                token.grants(),
                secretExpiresFirst ? secret.untilMs() : token.expiresMs(),
                superseded,
                sha256);
    }

    /** Returns whether this node has caught up since it started. */
    public boolean isCaughtUp() {
        return tokenStore.isCaughtUp();
    }

    /** Returns a change counter. No credentials have been revoked on this node as long as it is unchanged. */
    public long changeCount() {
        return tokenStore.changeCount();
    }

    /** Returns whether the caller's credentials have expired. */
    public boolean hasExpired(Caller caller) {
        return caller.expiresMillis() != null && clock.millis() >= caller.expiresMillis();
    }

    /** Returns whether the credential is an uncached JWT, which takes about 20 times as long to verify. */
    public boolean isExpensiveToVerify(String authorization) {
        return jwts.isPresent()
                && credential(authorization).filter(jwts.get()::isUncached).isPresent();
    }

    /**
     * Returns whether the caller presented the cluster token, or none is configured. Even with access control disabled,
     * the token is sent only to addresses supplied by a caller that already has it.
     */
    public boolean isMember(String authorization) {
        return clusterTokens.isEmpty()
                || credential(authorization).filter(this::isClusterToken).isPresent();
    }

    /** Returns the exception for a caller that lacks the required role. */
    public static AuthException missingRole(Caller caller, Role required) {
        if (caller.kind() == CallerKind.NONE) {
            return new AuthException(
                    AuthFailureReason.MISSING, "this request needs a token: Authorization: Bearer TOKEN");
        }
        String grantedRoles = caller.kind() == CallerKind.CLUSTER_TOKEN
                ? "cluster member"
                : caller.grants().stream().map(Grant::describe).collect(Collectors.joining(", "));
        return new AuthException(
                AuthFailureReason.FORBIDDEN,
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
            found |= MessageDigest.isEqual(token, presented); // Constant-time comparison.
        }
        return found;
    }
}
