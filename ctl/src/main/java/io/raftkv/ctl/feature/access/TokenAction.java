package io.raftkv.ctl.feature.access;

/** The way in which offboarding invalidates a token's compromised secret. */
enum TokenAction {
    REVOKE,
    ROTATE,
    /** Only the previous secret is compromised. */
    END_OVERLAP,
    /** The token stays valid, because only the operator's CA can issue its client another certificate. */
    REPLACE_CERTIFICATE
}
