package io.raftkv.ctl.base.journal;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The current state of a stored operation. */
public enum OperationState {
    RUNNING,
    /** Unfinished, and no process is running it. */
    INTERRUPTED,
    /** Partly rolled back, and no process is running it. */
    HALF_ABORTED,
    DONE,
    ABORTED,
    FAILED,
    DAMAGED;

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
