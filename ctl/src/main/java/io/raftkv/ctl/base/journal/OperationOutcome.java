package io.raftkv.ctl.base.journal;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The final outcome of an operation. */
public enum OperationOutcome {
    /** Every step's postcondition held. */
    DONE,
    /** Every reversible step was rolled back. */
    ABORTED,
    /** The operation was abandoned without being finished or rolled back. */
    FAILED;

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
