package io.raftkv.api.event;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import java.util.Optional;
import java.util.Set;

/** A part of the event log. Each section has its own limits, so that frequent records cannot displace the other kinds. */
public enum EventSection {
    NODE("node events"),
    ADMIN("administrative requests"),
    DELETION("mass deletions"),
    OVERWRITE("mass overwrites");

    /** Scheduled jobs send these requests. Each record would be a change that the next backup has to upload. */
    private static final Set<String> ROUTINE_ACTIONS =
            Set.of("PUT /admin/backup/position", "POST /admin/snapshot", "PUT /admin/lease");

    private final String contents;

    EventSection(String contents) {
        this.contents = contents;
    }

    /** Returns the section for an audit entry, or empty if the entry belongs only in its node's audit log. */
    public static Optional<EventSection> of(AuditEntry entry) {
        boolean rejected =
                entry.status() >= 400 && !ErrorCode.OUTCOME_UNKNOWN.name().equals(entry.code());
        if (rejected
                || entry.forwarded() != null
                || entry.action().startsWith("GET ")
                || entry.recordsProgress()
                || ROUTINE_ACTIONS.contains(entry.action())) {
            return Optional.empty();
        }
        Optional<AuditSummary> summary = AuditSummary.of(entry);
        if (summary.isEmpty()) {
            return Optional.of(ADMIN);
        }
        // Every application overwrites values, so the hourly totals of a steady workload are not events.
        return summary.get().deletedKeys() > 0
                ? Optional.of(DELETION)
                : summary.filter(AuditSummary::isBurst).map(burst -> OVERWRITE);
    }

    public String contents() {
        return contents;
    }
}
