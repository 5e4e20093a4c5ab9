package io.raftkv.node.bootstrap;

/** What a start waits for. */
public enum StartupWaitState {
    /** Checking, before it founds, whether a cluster still counts this node as a member. */
    FOUNDING,
    /** Waiting for permission to join a cluster. */
    JOINING
}
