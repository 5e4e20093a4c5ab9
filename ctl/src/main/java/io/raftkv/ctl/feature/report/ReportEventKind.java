package io.raftkv.ctl.feature.report;

enum ReportEventKind {
    START,
    UPGRADE,
    LEADER,
    FAULT,
    ROOM,
    SNAPSHOT
}
