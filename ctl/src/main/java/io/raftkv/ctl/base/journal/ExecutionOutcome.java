package io.raftkv.ctl.base.journal;

/** How a run came back, other than by an exception. */
public enum ExecutionOutcome {
    ENDED,
    /** Stopped between two steps, on request; it can be resumed. */
    STOPPED
}
