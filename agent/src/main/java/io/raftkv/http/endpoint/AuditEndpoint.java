package io.raftkv.http.endpoint;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditResponse;
import io.raftkv.audit.AuditReader;
import io.raftkv.http.AgentAuditLog;
import io.raftkv.http.Exchange;
import io.raftkv.http.QueryParameters;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/** {@code GET /admin/audit}: the audit trail of this node. */
public final class AuditEndpoint {
    private static final int LIMIT = 100;
    private static final int LIMIT_MAX = 1000;
    private static final int READERS_MAX = 2;
    /** Lines may be out of order by this much. */
    private static final Duration CLOCK_STEP_MAX = Duration.ofHours(1);

    private final String nodeId;
    private final AgentAuditLog trail;
    private final Semaphore readers = new Semaphore(READERS_MAX);

    /** @param trail {@code null} when {@code audit.enabled} is false */
    public AuditEndpoint(String nodeId, AgentAuditLog trail) {
        this.nodeId = nodeId;
        this.trail = trail;
    }

    void list(Exchange exchange) {
        QueryParameters asked = exchange.parameters();
        EntryCollector found = new EntryCollector(
                asked.integer("limit", LIMIT, 1, LIMIT_MAX),
                asked.time("since", Instant.EPOCH),
                asked.time("until", Instant.MAX));
        if (trail == null) {
            throw new ApiException(ErrorCode.UNKNOWN_PATH, "this node has no audit log: audit.enabled is false");
        }
        if (!readers.tryAcquire()) {
            throw new ApiException(ErrorCode.OVERLOADED, "another request is already reading the audit log; try again");
        }
        try {
            AuditReader.newestFirst(trail.files(), found::take);
        } catch (IOException e) {
            throw new ApiException(ErrorCode.INTERNAL, "cannot read the audit log: " + e.getMessage());
        } finally {
            readers.release();
        }
        exchange.answerJson(200, new AuditResponse(nodeId, found.entries, found.more, found.damagedLines));
    }

    /**
     * Lines are in the order in which they were written. That is the order of their times, except for small differences
     * and changes of the clock.
     */
    private static final class EntryCollector {
        private final int limit;
        private final Instant since;
        private final Instant until;
        private final List<AuditEntry> entries = new ArrayList<>();
        private boolean more;
        private int damagedLines;

        EntryCollector(int limit, Instant since, Instant until) {
            this.limit = limit;
            this.since = since;
            this.until = until;
        }

        boolean take(String line) {
            AuditEntry entry;
            Instant time;
            try {
                entry = Json.mapper().readValue(line, AuditEntry.class);
                time = Instant.parse(entry.time());
            } catch (JsonProcessingException | DateTimeParseException | NullPointerException e) {
                damagedLines++;
                return true;
            }
            if (time.isBefore(since)) {
                return !since.minus(CLOCK_STEP_MAX).isAfter(time);
            }
            if (!time.isBefore(until)) {
                return true;
            }
            if (entries.size() == limit) {
                more = true;
                return false;
            }
            entries.add(entry);
            return true;
        }
    }
}
