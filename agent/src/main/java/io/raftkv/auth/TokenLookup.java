package io.raftkv.auth;

import io.raftkv.api.ApiException;
import io.raftkv.api.access.SecretOrigin;
import io.raftkv.api.access.StoredToken;
import java.util.Optional;

/**
 * Provides the tokens and revocations that this node has applied. It is called for every request, so no method may
 * block.
 */
public interface TokenLookup {
    /** A store with no tokens and no revocations. */
    TokenLookup NONE = sha256 -> Optional.empty();

    /** Returns the token that has a secret with this hash, even if it has expired. */
    Optional<StoredToken> find(String sha256);

    /** Returns the origin of a current or recently removed secret. An origin never grants access. */
    default Optional<SecretOrigin> origin(String sha256) {
        return Optional.empty();
    }

    /** Returns the issue time up to which the subject's JWTs are revoked, or {@link Long#MIN_VALUE} if none are. */
    default long revokedBefore(String subject) {
        return Long.MIN_VALUE;
    }

    /** Returns false during startup, when an unknown token may still be in unapplied log entries. */
    default boolean isCaughtUp() {
        return true;
    }

    /** Returns the reason if this node is fenced. A fenced node has stopped replicating, so it can lack valid tokens. */
    default Optional<ApiException> fenceRejection() {
        return Optional.empty();
    }

    /** Returns a counter that increases with every change that this node applies. */
    default long changeCount() {
        return 0;
    }

    default void recordUse(String name, long nowMillis) {}
}
