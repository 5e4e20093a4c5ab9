package io.raftkv.node.bootstrap;

/** Why a node stays silent. */
public enum FenceReason {
    /** The cluster continued in a higher epoch. */
    SUPERSEDED,
    /** The cluster removed this node. */
    REMOVED,
    /** Members saw a later life of this directory, so it is an old copy. */
    OLD_COPY,
    /** The member record for this node's id names another data directory. */
    OTHER_INSTANCE;

    /** Whether such a node must not start at all, because it may have lost what it acknowledged. */
    public boolean preventsStartup() {
        return this == OLD_COPY || this == OTHER_INSTANCE;
    }
}
