package io.raftkv.http.recording;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;

/** The requests that have been counted but not yet written to the audit log. */
record PendingAuditSummary(AuditEntry firstRequest, AuditSummary totals) {
    /** @param pending {@code null} to start a summary, which is the only case that calls {@code request} */
    static PendingAuditSummary add(PendingAuditSummary pending, AuditSummary totals, Supplier<AuditEntry> request) {
        return pending == null
                ? new PendingAuditSummary(request.get(), totals)
                : new PendingAuditSummary(pending.firstRequest, pending.totals.plus(totals));
    }

    AuditEntry toEntry(Instant now) {
        return totals.toEntry(firstRequest, now);
    }

    /** Returns whether a period has passed. A clock that was set back by more than the period also ends it. */
    static boolean hasElapsed(Duration period, Instant since, Instant now) {
        return Duration.between(since, now).abs().compareTo(period) >= 0;
    }
}
