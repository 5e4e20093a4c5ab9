package io.raftkv.auth;

/** How it proved who it is. */
public enum CallerKind {
    NONE,
    /** Not at all, which a closed node would refuse. */
    TOLERATED,
    TOKEN,
    JWT,
    CLUSTER_TOKEN
}
