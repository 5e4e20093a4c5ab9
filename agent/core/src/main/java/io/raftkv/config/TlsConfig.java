package io.raftkv.config;

import io.raftkv.tls.PlaintextMode;
import java.nio.file.Path;
import java.util.Optional;

/** @param clientAuth whether a client must present a certificate that the CA signed */
public record TlsConfig(
        boolean enabled,
        Optional<Path> certificate,
        Optional<Path> key,
        Optional<Path> ca,
        boolean clientAuth,
        PlaintextMode plain) {
    /** Whether the port takes connections with and without TLS. */
    public boolean isMigrating() {
        return enabled && plain != PlaintextMode.REFUSED;
    }

    public boolean acceptsPlaintext() {
        return !enabled || plain != PlaintextMode.REFUSED;
    }

    public boolean sendsPlaintext() {
        return !enabled || plain == PlaintextMode.USED;
    }

    /** Of URLs that name none. */
    public String scheme() {
        return sendsPlaintext() ? "http" : "https";
    }
}
