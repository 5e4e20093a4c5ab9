package io.raftkv.node.bootstrap;

/** The status of the {@code *.wal} files at startup. */
enum WalFilesStatus {
    ABSENT,
    /** The WAL belongs to the same cluster and continues the snapshot, or starts at entry 1 if there is no snapshot. */
    CONTIGUOUS,
    /** The WAL belongs to another cluster. */
    FOREIGN,
    /** A record before the tail is corrupt. */
    DAMAGED,
    /** The WAL is intact but does not continue the snapshot. */
    NOT_CONTIGUOUS
}
