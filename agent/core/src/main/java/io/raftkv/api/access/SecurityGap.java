package io.raftkv.api.access;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** A reason why a secured node would reject a request. */
public enum SecurityGap {
    TLS,
    CREDENTIALS,
    /** The TLS handshake was aborted or rejected, usually because the client does not trust the CA. */
    HANDSHAKE;

    @JsonValue
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
