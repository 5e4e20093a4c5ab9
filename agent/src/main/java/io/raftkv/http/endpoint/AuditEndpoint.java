package io.raftkv.http.endpoint;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditResponse;
import io.raftkv.audit.AuditReader;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.recording.AgentAuditLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/** Serves this node's audit log at {@code GET /admin/audit}. */
public final class AuditEndpoint {
    private static final int LIMIT = 100;
    private static final int LIMIT_MAX = 1000;
    private static final int READERS_MAX = 2;
    /** The maximum time by which lines may be out of order. */
    private static final Duration CLOCK_STEP_MAX = Duration.ofHours(1);

    private final String nodeId;
    private final AgentAuditLog auditLog;
    private final Semaphore readers = new Semaphore(READERS_MAX);

    /** @param auditLog {@code null} when {@code audit.enabled} is false */
    public AuditEndpoint(String nodeId, AgentAuditLog auditLog) {
        this.nodeId = nodeId;
        this.auditLog = auditLog;
    }

    void list(Exchange exchange) {
        QueryParameters query = exchange.parameters();
        EntryCollector collector = new EntryCollector(
                query.integer("limit", LIMIT, 1, LIMIT_MAX),
                query.time("since", Instant.EPOCH),
                query.time("until", Instant.MAX));
        if (auditLog == null) {
            throw new ApiException(ErrorCode.UNKNOWN_PATH, "this node has no audit log: audit.enabled is false");
        }
        if (!readers.tryAcquire()) {
            throw new ApiException(ErrorCode.OVERLOADED, "another request is already reading the audit log; try again");
        }
        try {
            auditLog.flushSummaries();
            AuditReader.newestFirst(auditLog.files(), collector::accept);
        } catch (IOException e) {
            throw new ApiException(ErrorCode.INTERNAL, "cannot read the audit log: " + e.getMessage());
        } finally {
            readers.release();
        }
        exchange.respondJson(200, new AuditResponse(nodeId, collector.entries, collector.more, collector.corruptLines));
    }

    /**
     * Collects the entries in a time range. Lines are in write order, which matches timestamp order except for small
     * differences and clock changes.
     */
    private static final class EntryCollector {
        private final int limit;
        private final Instant since;
        private final Instant until;
        private final List<AuditEntry> entries = new ArrayList<>();
        private boolean more;
        private int corruptLines;

        EntryCollector(int limit, Instant since, Instant until) {
            this.limit = limit;
            this.since = since;
            this.until = until;
        }

        boolean accept(String line) {
            AuditEntry entry;
            Instant time;
            try {
                entry = Json.mapper().readValue(line, AuditEntry.class);
                time = Instant.parse(entry.time());
            } catch (JsonProcessingException | DateTimeParseException | NullPointerException e) {
                corruptLines++;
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
