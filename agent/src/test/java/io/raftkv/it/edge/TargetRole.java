package io.raftkv.it.edge;

/** The role of the node that a client connects to. Both roles must return the same responses. */
enum TargetRole {
    LEADER,
    /** Serves reads itself and forwards what has to be written. */
    FOLLOWER;

    TargetRole other() {
        return this == LEADER ? FOLLOWER : LEADER;
    }
}
