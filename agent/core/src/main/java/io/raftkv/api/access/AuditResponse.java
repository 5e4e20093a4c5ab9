package io.raftkv.api.access;

import java.util.List;

/**
 * The response to {@code GET /admin/audit}.
 *
 * @param entries the matching entries, newest first
 * @param more whether older entries also match; repeat the request with {@code until} to fetch them
 * @param damagedLines the number of unreadable lines that were skipped
 */
public record AuditResponse(String nodeId, List<AuditEntry> entries, boolean more, int damagedLines) {
    public AuditResponse {
        entries = List.copyOf(entries);
    }
}
