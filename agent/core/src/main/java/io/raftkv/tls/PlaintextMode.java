package io.raftkv.tls;

/** What a port with TLS does about connections without it. Only a cluster that changes over has any. */
public enum PlaintextMode {
    REFUSED,
    /** The port takes both, and this node calls the others by TLS. */
    ACCEPTED,
    /** The port takes both, and this node calls the others without TLS, because some may not have it. */
    USED
}
