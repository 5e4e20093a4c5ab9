package io.raftkv.statemachine;

/** A reason that the revision history is erased outside routine compaction. The names appear in node events. */
public enum HistoryLossCause {
    /** One log entry replaced more data than the history can copy. */
    LARGE_WRITE,
    /** The keys of an ending session held more data than the history can copy. */
    LARGE_SESSION,
    NEW_EPOCH,
    REVISION_RAISED,
    /** An administrator compacted a data directory. */
    COMPACTION,
    LOW_DISK,
    /** Changes were dated far in the future, so the clock of this leader or of an earlier one was wrong. */
    CLOCK
}
