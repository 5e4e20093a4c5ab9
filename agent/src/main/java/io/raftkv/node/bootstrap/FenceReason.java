package io.raftkv.node.bootstrap;

/** The reason that a node is fenced. If several apply, the last in this order is stored as the fence. */
public enum FenceReason {
    /** The cluster continued in a higher epoch. */
    SUPERSEDED,
    /** The cluster removed this node. */
    REMOVED,
    /** This data directory is stale: members have seen it in a later state. */
    OLD_COPY,
    /** The member record for this node's ID refers to another data directory. */
    OTHER_INSTANCE;

    /** Returns whether the node must not start at all, because it may have lost acknowledged data. */
    public boolean preventsStartup() {
        return this == OLD_COPY || this == OTHER_INSTANCE;
    }
}
