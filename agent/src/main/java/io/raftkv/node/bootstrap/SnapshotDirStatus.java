package io.raftkv.node.bootstrap;

/** The status of the {@code snapshots/} directory at startup. */
enum SnapshotDirStatus {
    ABSENT,
    VALID,
    /** An operator supplied the chosen snapshot, and it was fully verified. */
    BROUGHT_IN,
    /** Snapshots exist, but none is usable. */
    INVALID
}
