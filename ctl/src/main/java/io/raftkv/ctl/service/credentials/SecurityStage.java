package io.raftkv.ctl.service.credentials;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/**
 * The way from open to closed. Nodes in neighbouring stages take what the other sends, so one node after another can move on
 * while the cluster serves.
 */
public enum SecurityStage {
    /** No TLS, or no tokens. */
    OPEN,
    /** Takes connections with and without TLS, and calls members without. */
    ABLE,
    /** Takes both, and calls members with TLS. Knows tokens, and serves whoever has none. */
    CHANGING,
    /** Only TLS, or only with a token. */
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
