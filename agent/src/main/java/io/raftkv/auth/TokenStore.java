package io.raftkv.auth;

import io.raftkv.api.access.StoredToken;
import java.util.Optional;

/** The tokens of the cluster, as far as this node has applied them. Asked for every request, so nothing here may wait. */
public interface TokenStore {
    /** Has no token, and denies nobody. */
    TokenStore NONE = sha256 -> Optional.empty();

    /** The token that has a secret with this hash, expired or not. */
    Optional<StoredToken> find(String sha256);

    /** JWTs of this {@code sub} that were issued up to then are revoked; {@link Long#MIN_VALUE} if none is. */
    default long revokedBefore(String subject) {
        return Long.MIN_VALUE;
    }

    /** False while the node starts: a token that it does not know may be in the log that it has yet to apply. */
    default boolean isCaughtUp() {
        return true;
    }

    /** Grows with every change that this node applies. */
    default long changeCount() {
        return 0;
    }

    default void recordUse(String name, long nowMillis) {}
}
