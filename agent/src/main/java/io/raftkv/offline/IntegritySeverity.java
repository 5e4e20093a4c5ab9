package io.raftkv.offline;

enum IntegritySeverity {
    /** Everything is in order; only mentioned so that nobody wonders about it. */
    NOTE,
    /** Damaged, but the node can start without it. */
    WARNING,
    /** Damaged, and the node needs it. */
    DAMAGE
}
