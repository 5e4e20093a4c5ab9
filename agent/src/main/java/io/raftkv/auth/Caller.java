package io.raftkv.auth;

import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import java.util.ArrayList;
import java.util.List;

/**
 * The identity and permissions of a request's sender. Grants are additive; there are no deny rules.
 *
 * @param name the token's name or the JWT's {@code sub}, for the audit log
 * @param expiresMillis {@code null} if the credential never expires
 * @param superseded whether the caller used the older of two secrets
 * @param secretHash the hash of the secret that the caller used; {@code null} unless it belongs to a stored token
 */
public record Caller(
        String name, CallerKind kind, List<Grant> grants, Long expiresMillis, boolean superseded, String secretHash) {
    /** A caller without credentials. */
    public static final Caller ANONYMOUS = new Caller("anonymous", CallerKind.NONE, List.of(), null, false);

    /** Every caller when access control is disabled. */
    static final Caller UNRESTRICTED =
            new Caller("anonymous", CallerKind.NONE, List.of(Grant.of(Role.ADMIN)), null, false);

    /** A caller without valid credentials when {@code auth.anonymous} is {@code admin}. */
    public static final Caller TOLERATED =
            new Caller("anonymous", CallerKind.TOLERATED, List.of(Grant.of(Role.ADMIN)), null, false);

    static final Caller MEMBER = new Caller("cluster", CallerKind.CLUSTER_TOKEN, List.of(), null, false);

    public Caller {
        grants = List.copyOf(grants);
    }

    public Caller(String name, CallerKind kind, List<Grant> grants, Long expiresMillis, boolean superseded) {
        this(name, kind, grants, expiresMillis, superseded, null);
    }

    /** Returns whether the caller has the role for all keys. */
    public boolean hasRole(Role role) {
        for (Grant grant : grants) {
            if (grant.prefix().isEmpty() && grant.role().includes(role)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the key prefixes for which the caller has the role. */
    public List<String> prefixesOf(Role role) {
        // Every request calls this twice, and a stream would take about 1% of the node's CPU time.
        List<String> prefixes = new ArrayList<>(grants.size());
        for (Grant grant : grants) {
            if (grant.role().includes(role)) {
                prefixes.add(grant.prefix());
            }
        }
        return prefixes;
    }
}
