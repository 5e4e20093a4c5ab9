package io.raftkv.metrics;

/** The reason that a watch stream ended. */
public enum StreamEndReason {
    CLIENT,
    SLOW,
    COMPACTED,
    NO_LEADER,
    UNAUTHENTICATED,
    DRAINING,
    OTHER
}
