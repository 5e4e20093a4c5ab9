package io.raftkv.metrics;

/** Why a proposal failed. */
public enum ProposalFailure {
    NOT_LEADER,
    TIMEOUT,
    QUEUE_FULL,
    OTHER
}
