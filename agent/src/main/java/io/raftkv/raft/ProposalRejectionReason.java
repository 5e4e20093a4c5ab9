package io.raftkv.raft;

/** Why. */
public enum ProposalRejectionReason {
    NOT_LEADER,
    OVERLOADED,
    STOPPED
}
