package io.raftkv.ctl.base.host;

/** What {@code proc(5)} says of a process that is still there. */
public enum LiveProcessState {
    RUNNING,
    STOPPED_BY_SIGNAL
}
