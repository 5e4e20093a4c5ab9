package io.raftkv.auth;

import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import java.util.List;

/**
 * Who sends a request, and what it may do. What one grant allows is allowed; nothing forbids.
 *
 * @param name for the audit: that of a token, or the {@code sub} of a JWT
 * @param expiresMillis {@code null} for never
 * @param superseded whether it came with the older one of two secrets
 */
public record Caller(String name, CallerKind kind, List<Grant> grants, Long expiresMillis, boolean superseded) {
    /** Somebody without credentials. */
    public static final Caller ANONYMOUS = new Caller("anonymous", CallerKind.NONE, List.of(), null, false);

    /** Everybody, while access control is off. */
    static final Caller UNRESTRICTED =
            new Caller("anonymous", CallerKind.NONE, List.of(Grant.of(Role.ADMIN)), null, false);

    /** Somebody without valid credentials, while {@code auth.anonymous} is {@code admin}. */
    public static final Caller TOLERATED =
            new Caller("anonymous", CallerKind.TOLERATED, List.of(Grant.of(Role.ADMIN)), null, false);

    static final Caller MEMBER = new Caller("cluster", CallerKind.CLUSTER_TOKEN, List.of(), null, false);

    public Caller {
        grants = List.copyOf(grants);
    }

    /** Whether it has this role for all keys. */
    public boolean hasRole(Role role) {
        for (Grant grant : grants) {
            if (grant.prefix().isEmpty() && grant.role().includes(role)) {
                return true;
            }
        }
        return false;
    }

    /** The prefixes below which it has this role. */
    public List<String> prefixesOf(Role role) {
        return grants.stream()
                .filter(grant -> grant.role().includes(role))
                .map(Grant::prefix)
                .toList();
    }
}
