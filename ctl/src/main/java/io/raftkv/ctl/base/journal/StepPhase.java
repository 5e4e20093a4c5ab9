package io.raftkv.ctl.base.journal;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The phase that a journaled step has reached. */
public enum StepPhase {
    PENDING,
    INTENDED,
    DONE,
    FAILED,
    UNDONE,
    NOT_UNDONE;

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
