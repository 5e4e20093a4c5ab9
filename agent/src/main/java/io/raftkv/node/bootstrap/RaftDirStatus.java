package io.raftkv.node.bootstrap;

/** The status of the {@code raft/} directory at startup. */
enum RaftDirStatus {
    ABSENT,
    WHOLE,
    /** The directory exists, but the identity, term or vote is missing or corrupt. */
    DAMAGED
}
