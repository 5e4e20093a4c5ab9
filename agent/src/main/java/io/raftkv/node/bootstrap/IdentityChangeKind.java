package io.raftkv.node.bootstrap;

/** Describes how the node's configured identity differs from its last startup, given an intact {@code raft/}. */
enum IdentityChangeKind {
    /** Nothing changed, or this is the first startup. */
    UNCHANGED,
    /** {@code raft.enabled}, the address or the node id changed, and this node is the only voter. */
    CHANGED_ALONE,
    /** One of those settings changed, and other voters know this node by its old settings. */
    CHANGED_AMONG_OTHERS
}
