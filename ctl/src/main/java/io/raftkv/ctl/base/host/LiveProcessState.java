package io.raftkv.ctl.base.host;

/** The state of a live process according to {@code proc(5)}. */
public enum LiveProcessState {
    RUNNING,
    STOPPED_BY_SIGNAL
}
