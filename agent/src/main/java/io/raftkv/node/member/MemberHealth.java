package io.raftkv.node.member;

/** A member's condition as the leader observes it, from worst to best. */
enum MemberHealth {
    /** The member has no Raft contact, or its disk is stalled. */
    FAILED,
    /** The member has Raft contact, but does not respond to hellos. */
    UNKNOWN,
    /** The member is drained, suspended or low on disk space. */
    RESTRICTED,
    STABLE
}
