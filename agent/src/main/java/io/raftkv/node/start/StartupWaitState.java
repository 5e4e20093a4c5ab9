package io.raftkv.node.start;

/** What a start waits for. */
public enum StartupWaitState {
    /** Checking, before it founds, whether a cluster still counts this node as a member. */
    FOUNDING,
    /** Waiting for permission to join a cluster. */
    JOINING
}
