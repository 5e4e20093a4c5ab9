package io.raftkv.ctl.feature.report;

import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Duration;
import java.util.Locale;

/** How often an item is looked at, and so for how long something that happened keeps it due. */
enum Cadence {
    DAILY("Daily", 1),
    WEEKLY("Weekly", 7),
    MONTHLY("Monthly", 31),
    QUARTERLY("Quarterly", 92);

    private final String title;
    private final int days;

    Cadence(String title, int days) {
        this.title = title;
        this.days = days;
    }

    String title() {
        return title;
    }

    Duration length() {
        return Duration.ofDays(days);
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
