package io.raftkv.node;

/** The consistency level of a read. */
public enum ReadConsistency {
    /** Sees every write acknowledged before it began. */
    LINEARIZABLE,
    /** Reads this node's applied state and does not need a leader. */
    STALE
}
