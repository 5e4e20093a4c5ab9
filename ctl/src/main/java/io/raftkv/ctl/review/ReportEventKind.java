package io.raftkv.ctl.review;

enum ReportEventKind {
    START,
    UPGRADE,
    LEADER,
    FAULT,
    ROOM,
    SNAPSHOT
}
