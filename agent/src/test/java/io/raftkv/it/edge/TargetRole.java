package io.raftkv.it.edge;

/** Which kind of node a client talks to: the answers must be the same. */
enum TargetRole {
    LEADER,
    /** Serves reads itself and forwards what has to be written. */
    FOLLOWER;

    TargetRole other() {
        return this == LEADER ? FOLLOWER : LEADER;
    }
}
