package io.raftkv.ctl.feature.report;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.stream.Stream;

/** The items of the maintenance lists, in the order in which they are shown. Their ids are promised. */
enum ChecklistItem {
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

    ChecklistItem(Cadence cadence, String title, String page) {
        this.cadence = cadence;
        this.title = title;
        this.page = page;
    }

    /** @throws IllegalArgumentException if no item has this id */
    static ChecklistItem named(String id) {
        return Stream.of(values())
                .filter(chore -> chore.name().equalsIgnoreCase(id.strip()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no item '" + id + "'; choose from "
                        + String.join(", ", new ChecklistItemIds().all())));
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
}
