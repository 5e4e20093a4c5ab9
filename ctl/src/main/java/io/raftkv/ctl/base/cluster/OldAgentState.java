package io.raftkv.ctl.base.cluster;

/** The state of an agent that still runs with a former member's data. */
public enum OldAgentState {
    /** The agent rejects client requests. */
    FENCED,
    /** The agent has not detected that a quorum recovery started a later epoch. */
    UNFENCED
}
