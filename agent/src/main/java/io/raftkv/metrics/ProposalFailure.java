package io.raftkv.metrics;

/** The reason that a proposal failed. */
public enum ProposalFailure {
    NOT_LEADER,
    TIMEOUT,
    QUEUE_FULL,
    OTHER
}
