package io.raftkv.node.bootstrap;

/** The directory {@code raft/}. */
enum RaftDirStatus {
    ABSENT,
    WHOLE,
    /** It exists, but identity, term or vote is missing or damaged. */
    DAMAGED
}
