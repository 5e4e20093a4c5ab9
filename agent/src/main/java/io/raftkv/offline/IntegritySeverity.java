package io.raftkv.offline;

/** The severity of a finding of {@code offline check}. */
enum IntegritySeverity {
    /** Informational; nothing is wrong. */
    NOTE,
    /** The data is corrupt, but the node can start without it. */
    WARNING,
    /** The data is corrupt, and the node needs it. */
    DAMAGE
}
