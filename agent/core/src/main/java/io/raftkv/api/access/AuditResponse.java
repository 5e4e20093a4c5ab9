package io.raftkv.api.access;

import java.util.List;

/**
 * {@code GET /admin/audit}.
 *
 * @param entries the newest first
 * @param more whether there are older entries that match; to get them, ask again with {@code until}
 * @param damagedLines number of lines that were skipped because they cannot be read
 */
public record AuditResponse(String nodeId, List<AuditEntry> entries, boolean more, int damagedLines) {
    public AuditResponse {
        entries = List.copyOf(entries);
    }
}
