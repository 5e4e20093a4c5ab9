package io.raftkv.api.access;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** What keeps a request from being served by a closed node. */
public enum SecurityGap {
    TLS,
    CREDENTIALS,
    /** The client tried TLS and gave up or was refused, mostly because it does not know the CA. */
    HANDSHAKE;

    @JsonValue
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
