package io.raftkv.auth;

/** The method by which a caller authenticated. */
public enum CallerKind {
    NONE,
    /** Admitted without authentication. A secured node would reject this caller. */
    TOLERATED,
    TOKEN,
    JWT,
    CLUSTER_TOKEN
}
