package io.raftkv.ctl.review;

import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The items of the maintenance lists, in the order in which they are shown. Their ids are promised. */
enum Chore {
    ALERTS(Cadence.DAILY, "Alerts", "health"),
    ERRORS(Cadence.DAILY, "Errors", "health"),
    DISK(Cadence.DAILY, "Disk space", "DataDiskFillsIn4Hours"),
    SPEED(Cadence.WEEKLY, "Latency", "HighWriteLatency"),
    BACKUPS(Cadence.WEEKLY, "Backups", "schedule"),
    SNAPSHOTS(Cadence.WEEKLY, "Snapshots", "SnapshotFailing"),
    AUDIT(Cadence.MONTHLY, "Audit log", "audit"),
    TOKENS(Cadence.MONTHLY, "Tokens", "tokens"),
    DOCS(Cadence.MONTHLY, "Documentation", "report"),
    RESTORE(Cadence.MONTHLY, "Restore drill", "drill"),
    CAPACITY(Cadence.MONTHLY, "Capacity", "report"),
    SECURITY(Cadence.QUARTERLY, "Security review", "report"),
    PERFORMANCE(Cadence.QUARTERLY, "Performance review", "benchmark"),
    RECOVERY(Cadence.QUARTERLY, "Recovery rehearsal", "playground"),
    RUNBOOKS(Cadence.QUARTERLY, "Runbooks", "report");

    private final Cadence cadence;
    private final String title;
    private final String page;

    Chore(Cadence cadence, String title, String page) {
        this.cadence = cadence;
        this.title = title;
        this.page = page;
    }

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

    /** @throws IllegalArgumentException if no item has this id */
    static Chore named(String id) {
        return Stream.of(values())
                .filter(chore -> chore.name().equalsIgnoreCase(id.strip()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no item '" + id + "'; choose from " + String.join(", ", new Ids().all())));
    }

    Cadence cadence() {
        return cadence;
    }

    String title() {
        return title;
    }

    boolean isByHand() {
        return this == DOCS || cadence == Cadence.QUARTERLY;
    }

    /** As {@code runbook show} takes it. */
    String page() {
        return page;
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** For help and completion. */
    static final class Ids implements Iterable<String> {
        private List<String> all() {
            return Stream.of(values()).map(Chore::toString).toList();
        }

        @Override
        public Iterator<String> iterator() {
            return all().iterator();
        }
    }
}
