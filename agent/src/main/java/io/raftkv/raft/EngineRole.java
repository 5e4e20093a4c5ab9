package io.raftkv.raft;

/** The current role of this node's engine (Raft paper, section 5.1; learner: section 4.2.1 of the thesis). */
public enum EngineRole {
    LEADER,
    FOLLOWER,
    CANDIDATE,
    LEARNER,
    /** Not part of the configuration, or shut down. */
    INACTIVE;

    /** Returns whether a member in this role votes and counts toward quorum. */
    public boolean isVoter() {
        return this == LEADER || this == FOLLOWER || this == CANDIDATE;
    }
}
