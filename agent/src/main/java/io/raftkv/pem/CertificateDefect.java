package io.raftkv.pem;

/**
 * A reason why peers may reject a port's certificate.
 *
 * @param message names the file, the cause and the remedy
 */
public record CertificateDefect(Kind kind, Severity severity, String message) {
    /** A reload is rejected if it would introduce a kind of defect that the active certificate does not have. */
    public enum Kind {
        EXPIRED,
        NOT_YET_VALID,
        CA_NOT_VALID,
        WRONG_INTERMEDIATE,
        UNTRUSTED,
        INVALID_PATH,
        NO_SERVER_AUTH,
        NO_CLIENT_AUTH,
        NO_ALTERNATIVE_NAME,
        WRONG_NAME
    }

    /** The effect on a start and on {@code --validate}. */
    public enum Severity {
        /** The node does not start. New checks must not use this, or an upgrade could stop a working node. */
        FATAL,
        WARNING,
        /** Not reported, because it is normal for a standalone node, whose clients choose their own CAs and names. */
        IGNORED
    }
}
