package io.raftkv.ctl.feature.timeline;

import java.util.Locale;

enum TimelineSeverity {
    /** Told once, however often and far apart it happened. */
    ROUTINE,
    NOTICE,
    WARNING,
    FAILURE;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
