package io.raftkv.node.bootstrap;

/** For an intact {@code raft/}: what the configuration says about this node now, compared with its last start. */
enum IdentityChange {
    /** The same, or there was no last start. */
    UNCHANGED,
    /** {@code raft.enabled}, the address or the node id changed, and this node is the only voter. */
    CHANGED_ALONE,
    /** The same change, but there are other voters, who know this node by its old settings. */
    CHANGED_AMONG_OTHERS
}
