package io.raftkv.wal;

/** How the records of a segment end. */
enum SegmentEnd {
    /** With zeros up to the end of the file. */
    CLEAN,
    /** With a seal: there is, or was, a successor. */
    SEALED,
    /** With bytes that are no record, and no record of a later force after them. */
    TORN,
    /** With bytes that are no record although one of a later force follows. */
    DAMAGED,
    /** The sink asked to stop. */
    STOPPED
}
