package io.raftkv.node.bootstrap;

/** The directory {@code snapshots/}. */
enum SnapshotDirStatus {
    ABSENT,
    VALID,
    /** An operator put the chosen one there, and every byte of it was verified. */
    BROUGHT_IN,
    /** There are some, but none can be used. */
    INVALID
}
