package io.raftkv.ctl.feature.timeline;

import java.util.Locale;

/** In the order of cause and effect. */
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
