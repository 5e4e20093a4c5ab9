package io.raftkv.ctl.feature.report;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The status of a checklist item, in order of decreasing urgency. */
enum ChecklistVerdict {
    /** Action is required. */
    DUE,
    /** Nothing is known to be due, but the check is incomplete. */
    UNKNOWN,
    /** Informational; no action is required. */
    NOTE,
    /** A task is pending but not yet due. */
    LATER,
    GOOD;

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
