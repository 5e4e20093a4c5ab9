package io.raftkv.ctl.feature.report;

import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Duration;
import java.util.Locale;

/** The review interval of a checklist item, which is also how long an event keeps the item due. */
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
