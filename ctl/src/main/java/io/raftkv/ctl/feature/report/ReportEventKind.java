package io.raftkv.ctl.feature.report;

/** The categories of node events in a maintenance report. */
enum ReportEventKind {
    START,
    UPGRADE,
    LEADER,
    FAULT,
    ROOM,
    SLOW_DISK,
    SNAPSHOT
}
