package io.raftkv.node.bootstrap;

/** The relationship between the WAL and a snapshot. */
enum WalContinuity {
    /** The log contains the snapshot's last entry, or starts immediately after it. */
    CONTINUES,
    /** The log ends before the snapshot. If both have the same history, the snapshot contains all of it. */
    BEHIND,
    FOREIGN,
    DAMAGED,
    /** The log and the snapshot have a gap between them, or have different histories. */
    APART
}
