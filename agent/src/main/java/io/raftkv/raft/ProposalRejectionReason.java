package io.raftkv.raft;

/** The reason why a proposal was rejected. */
public enum ProposalRejectionReason {
    NOT_LEADER,
    OVERLOADED,
    STOPPED
}
