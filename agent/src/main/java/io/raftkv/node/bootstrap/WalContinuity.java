package io.raftkv.node.bootstrap;

/** How the log and a snapshot fit together. */
enum WalContinuity {
    /** The log contains the entry of the snapshot, or starts right after it. */
    CONTINUES,
    /** The log ends before the snapshot. If both have the same history, the snapshot contains all of it. */
    BEHIND,
    FOREIGN,
    DAMAGED,
    /** There is a gap between them, or they have different histories. */
    APART
}
