package io.raftkv.ctl.feature.report;

/** The categories of node events in a maintenance report. */
enum ReportEventKind {
    START,
    UPGRADE,
    LEADER,
    FAULT,
    ROOM,
    SLOW_DISK,
    SNAPSHOT,
    BACKUP,
    SWAP,
    /** A problem that left the node in service, or was the symptom of another failure. */
    DEGRADED,
    /** A restore of a running cluster. */
    RESTORE,
    /** A restore of a cluster of which no node was running, as after a total loss. */
    COLD_RESTORE
}
