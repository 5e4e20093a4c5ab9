package io.raftkv.ctl.feature.report;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The items of the maintenance checklist, in display order. Their IDs are a stable interface. */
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
    private final String runbook;

    ChecklistItem(Cadence cadence, String title, String runbook) {
        this.cadence = cadence;
        this.title = title;
        this.runbook = runbook;
    }

    /**
     * Returns the item with the given ID.
     *
     * @throws IllegalArgumentException if there is none
     */
    static ChecklistItem fromId(String id) {
        return Stream.of(values())
                .filter(checklistItem -> checklistItem.name().equalsIgnoreCase(id.strip()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no item '" + id + "'; choose from " + String.join(", ", ids())));
    }

    static List<String> ids() {
        return Stream.of(values()).map(ChecklistItem::toString).toList();
    }

    Cadence cadence() {
        return cadence;
    }

    String title() {
        return title;
    }

    boolean isManual() {
        return this == DOCS || cadence == Cadence.QUARTERLY;
    }

    /** Returns the page name for {@code runbook show}. */
    String runbook() {
        return runbook;
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
