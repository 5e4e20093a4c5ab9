package io.raftkv.ctl.feature.timeline;

import java.util.Locale;

/** The severity of a timeline entry. */
enum TimelineSeverity {
    /** Reported once, regardless of how often and how far apart it occurred. */
    ROUTINE,
    NOTICE,
    WARNING,
    FAILURE;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
