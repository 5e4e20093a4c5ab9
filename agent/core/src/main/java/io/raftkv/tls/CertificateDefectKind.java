package io.raftkv.tls;

/**
 * The category of a certificate defect. A reload is rejected if it would introduce a kind of defect that the active
 * certificate does not have.
 */
public enum CertificateDefectKind {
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
