package io.raftkv.http;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.event.EventLogResponse;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.event.EventSection;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.node.event.EventLog;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Keeps the event log's records in a list. */
public final class FakeEventLog implements EventLog {
    public static final UUID CLUSTER = new UUID(0, 1);

    public final List<EventRecord> records = new CopyOnWriteArrayList<>();

    @Override
    public void record(HistoryEvent event) {
        records.add(EventRecord.of(CLUSTER, "node1", event));
    }

    @Override
    public void record(AuditEntry entry) {
        EventSection.of(entry).ifPresent(section -> records.add(EventRecord.of(CLUSTER, entry)));
    }

    @Override
    public void resubmit(List<HistoryEvent> earlier) {
        earlier.forEach(this::record);
    }

    @Override
    public CompletableFuture<Void> append(List<EventRecord> batch) {
        records.addAll(batch);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public EventLogResponse list(Instant since) {
        return new EventLogResponse(records, List.of());
    }
}
