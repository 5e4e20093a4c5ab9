package io.raftkv.config;

import io.raftkv.tls.PlaintextMode;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The TLS configuration of one port.
 *
 * @param clientAuth whether clients must present a certificate signed by the CA
 */
public record TlsConfig(
        boolean enabled,
        Optional<Path> certificate,
        Optional<Path> key,
        Optional<Path> ca,
        boolean clientAuth,
        PlaintextMode plain) {
    /** Returns whether the port accepts both TLS and plaintext connections. */
    public boolean isMigrating() {
        return enabled && plain != PlaintextMode.REFUSED;
    }

    public boolean acceptsPlaintext() {
        return !enabled || plain != PlaintextMode.REFUSED;
    }

    public boolean sendsPlaintext() {
        return !enabled || plain == PlaintextMode.USED;
    }

    /** Returns the default scheme for URLs that omit it. */
    public String scheme() {
        return sendsPlaintext() ? "http" : "https";
    }
}
