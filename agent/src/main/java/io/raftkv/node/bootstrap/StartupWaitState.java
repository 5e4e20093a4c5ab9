package io.raftkv.node.bootstrap;

/** The phase in which startup is waiting for other nodes. */
public enum StartupWaitState {
    /** Checking, before bootstrap, whether a cluster still counts this node as a member. */
    FOUNDING,
    /** Waiting for permission to join a cluster. */
    JOINING,
    /** Joining, but the cluster knows this member with another data directory. */
    NEEDS_REBUILD
}
