package io.raftkv.ctl.base.journal;

/** The result of an execution or rollback that did not throw an exception. */
public enum ExecutionOutcome {
    ENDED,
    /** Stopped between two steps, on request; it can be resumed. */
    STOPPED
}
