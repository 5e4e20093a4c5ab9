package io.raftkv.ctl.feature.report;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The most urgent first. */
enum ChecklistVerdict {
    /** Somebody has to act. */
    DUE,
    /** Nothing that was seen is due, but not everything could be seen. */
    UNKNOWN,
    /** Worth knowing; nobody has to act. */
    NOTE,
    /** A task is waiting, but its time has not come. */
    LATER,
    GOOD;

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
