package io.raftkv.auth;

import io.raftkv.auth.AuthException.AuthFailure;
import io.raftkv.auth.Caller.Role;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;

/**
 * Turns the {@code Authorization} header of a request into a {@link Caller}: a JWT, an API key, or the token that the
 * members of a cluster share. Safe for any thread.
 */
public final class Authenticator {
    private static final String SCHEME = "Bearer ";

    private final boolean enabled;
    private final Jwts jwts;
    private final List<byte[]> clusterTokens;
    private final ApiKeys apiKeys;

    private Authenticator(boolean enabled, Jwts jwts, List<String> clusterTokens, ApiKeys apiKeys) {
        this.enabled = enabled;
        this.jwts = jwts;
        this.clusterTokens = clusterTokens.stream()
                .map(token -> token.getBytes(StandardCharsets.UTF_8))
                .toList();
        this.apiKeys = apiKeys;
    }

    /** Access control is off: everybody may do everything. */
    public static Authenticator off() {
        return new Authenticator(false, null, List.of(), ApiKeys.NONE);
    }

    /** @param clusterTokens shared by the members of a cluster: two while they change over to a new one */
    public static Authenticator on(Jwts jwts, List<String> clusterTokens, ApiKeys apiKeys) {
        return new Authenticator(true, jwts, clusterTokens, apiKeys);
    }

    public boolean enabled() {
        return enabled;
    }

    /**
     * Who sends this request.
     *
     * @param authorization the header's value, {@code null} when there was none
     * @throws AuthException if there are credentials and they are not valid
     */
    public Caller authenticate(String authorization) throws AuthException {
        if (!enabled) {
            return Caller.UNRESTRICTED;
        }
        if (authorization == null || authorization.isBlank()) {
            return Caller.ANONYMOUS;
        }
        if (!authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            throw new AuthException(AuthFailure.BAD_TOKEN, "send the credentials as: Authorization: Bearer TOKEN");
        }
        String credential = authorization.substring(SCHEME.length()).trim();
        if (isClusterToken(credential)) {
            return new Caller("cluster", Role.PUBLIC, true);
        }
        Optional<Caller> byKey = apiKeys.find(credential);
        if (byKey.isPresent()) {
            return byKey.get();
        }
        if (Jwts.looksLikeOne(credential)) {
            return jwts.verify(credential);
        }
        throw new AuthException(AuthFailure.BAD_TOKEN, "these credentials are not valid here");
    }

    /**
     * Checks whether the caller may use something.
     *
     * @param required the role that is needed
     * @param membersToo whether the cluster token is enough
     * @throws AuthException if not
     */
    public void authorize(Caller caller, Role required, boolean membersToo) throws AuthException {
        if (caller.role().includes(required) || (membersToo && caller.clusterMember())) {
            return;
        }
        if (caller == Caller.ANONYMOUS) {
            throw new AuthException(AuthFailure.MISSING, "this request needs a token: Authorization: Bearer TOKEN");
        }
        throw new AuthException(
                AuthFailure.FORBIDDEN,
                "this request needs the role " + required.label() + ", but the token's role is "
                        + (caller.clusterMember()
                                ? "cluster member"
                                : caller.role().label()));
    }

    private boolean isClusterToken(String credential) {
        // MessageDigest.isEqual takes the same time wherever the two differ.
        byte[] presented = credential.getBytes(StandardCharsets.UTF_8);
        return clusterTokens.stream().anyMatch(token -> MessageDigest.isEqual(token, presented));
    }

    /** Looks up API keys. They are stored hashed, in a part of the state that no data request can name. */
    @FunctionalInterface
    public interface ApiKeys {
        /** Knows no key. */
        ApiKeys NONE = presented -> Optional.empty();

        /**
         * The owner of this key. Called on the thread that serves the request, so it must not wait.
         *
         * @param presented the key as sent, not hashed
         * @return empty when no key matches, or it has expired or was revoked
         */
        Optional<Caller> find(String presented);
    }
}
