package io.raftkv.ctl.feature.timeline;

import java.util.Locale;

/** The category of a timeline entry, ordered from cause to effect. */
enum TimelineCategory {
    ACTION,
    NODE,
    LEADER,
    CLIENTS,
    DELETION,
    OVERWRITE,
    ALERT;

    /** Returns the noun for an entry's amount. */
    String unit() {
        return switch (this) {
            case DELETION -> "key";
            case OVERWRITE -> "value";
            default -> "request";
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
