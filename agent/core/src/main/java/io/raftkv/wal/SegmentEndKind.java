package io.raftkv.wal;

/** The ways in which a segment's records can end. */
enum SegmentEndKind {
    /** Only zeros follow, up to the end of the file. */
    CLEAN,
    /** A seal follows, so the segment has or had a successor. */
    SEALED,
    /** Invalid bytes follow, with no record from a later fsync after them. */
    TORN,
    /** Invalid bytes follow, and a record from a later fsync comes after them. */
    DAMAGED,
    /** The sink asked to stop. */
    STOPPED
}
