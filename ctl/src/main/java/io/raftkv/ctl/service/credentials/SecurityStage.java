package io.raftkv.ctl.service.credentials;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/**
 * A stage in the migration from unsecured to secured. Nodes in adjacent stages accept each other's traffic, so they can
 * advance one at a time while the cluster stays available.
 */
public enum SecurityStage {
    /** TLS or authentication is disabled. */
    OPEN,
    /** Accepts TLS and plaintext connections, and connects to peers in plaintext. */
    ABLE,
    /** Accepts TLS and plaintext connections, and connects to peers with TLS. Tokens are accepted but optional. */
    CHANGING,
    /** TLS or a token is required. */
    CLOSED;

    @JsonValue
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean isBefore(SecurityStage other) {
        return compareTo(other) < 0;
    }

    SecurityStage atLeast(SecurityStage other) {
        return isBefore(other) ? other : this;
    }

    SecurityStage atMost(SecurityStage other) {
        return isBefore(other) ? this : other;
    }
}
