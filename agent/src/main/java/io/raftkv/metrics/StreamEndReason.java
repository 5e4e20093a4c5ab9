package io.raftkv.metrics;

/** Why a stream ended. */
public enum StreamEndReason {
    CLIENT,
    SLOW,
    COMPACTED,
    NO_LEADER,
    UNAUTHENTICATED,
    DRAINING,
    OTHER
}
