package io.raftkv.node.bootstrap;

/** The files {@code *.wal}. */
enum WalFilesStatus {
    ABSENT,
    /** From the same cluster, and it continues the snapshot. Without a snapshot, it starts at entry 1. */
    CONTIGUOUS,
    /** From another cluster. */
    FOREIGN,
    /** A record before the end is damaged. */
    DAMAGED,
    /** Intact, but it does not continue the snapshot. */
    NOT_CONTIGUOUS
}
