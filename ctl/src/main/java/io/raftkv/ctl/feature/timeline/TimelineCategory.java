package io.raftkv.ctl.feature.timeline;

import java.util.Locale;

/** The category of a timeline entry, ordered from cause to effect. */
enum TimelineCategory {
    ACTION,
    NODE,
    LEADER,
    CLIENTS,
    DELETION,
    ALERT;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
