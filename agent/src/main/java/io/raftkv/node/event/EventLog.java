package io.raftkv.node.event;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.event.EventLogResponse;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.history.HistoryEvent;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The cluster's replicated record of administrative requests, mass changes and node events. Thread-safe. */
public interface EventLog {
    /** Queues one of this node's events for replication. Never blocks. */
    void record(HistoryEvent event);

    /** Queues an audit entry for replication, unless it is routine or was rejected. Never blocks. */
    void record(AuditEntry entry);

    /** Queues the events of this node's earlier processes, and the audit entries of the same period. Never blocks. */
    void resubmit(List<HistoryEvent> earlier);

    /** Stores a member's records, as far as they are new and within the limits. Fails unless this node is the leader. */
    CompletableFuture<Void> append(List<EventRecord> records);

    /** Reads this node's replica, which needs no quorum. */
    EventLogResponse list(Instant since);
}
