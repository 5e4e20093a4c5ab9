package io.raftkv.tls;

/** Determines how a TLS port treats plaintext connections, which are allowed only during an access migration. */
public enum PlaintextMode {
    REFUSED,
    /** The port accepts TLS and plaintext, and outgoing connections use TLS. */
    ACCEPTED,
    /**
     * The port accepts TLS and plaintext, and outgoing connections use plaintext because some members may not have TLS.
     */
    USED
}
