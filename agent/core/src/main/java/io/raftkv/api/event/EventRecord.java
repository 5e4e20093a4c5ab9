package io.raftkv.api.event;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.util.Check;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * One record of the event log: either a node event or an audit entry. See {@code agent/docs/formats/event-log.md}.
 *
 * @param v the format version
 * @param clusterId distinguishes the records that a clone has inherited from its source cluster
 * @param node the node that recorded the event or served the request
 */
public record EventRecord(int v, UUID clusterId, String node, HistoryEvent event, AuditEntry request) {
    public static final int VERSION = 1;

    public EventRecord {
        Check.argument(clusterId != null && node != null, "'cluster_id' and 'node' are required");
        Check.argument((event == null) != (request == null), "exactly one of 'event' and 'request' is required");
        Check.argument(
                event != null ? event.code() != null : request.action() != null && node.equals(request.node()),
                "an event requires 'code', and a request requires 'action' and the record's 'node'");
        Check.argument(timeOf(event, request).toEpochMilli() >= 0, "the time must not be before 1970");
    }

    public static EventRecord of(UUID clusterId, String node, HistoryEvent event) {
        return new EventRecord(VERSION, clusterId, node, event, null);
    }

    public static EventRecord of(UUID clusterId, AuditEntry request) {
        return new EventRecord(VERSION, clusterId, request.node(), null, request);
    }

    /** Returns the time on the node's clock. */
    public Instant time() {
        return timeOf(event, request);
    }

    /** Returns the section that stores this record, or empty if the event log does not accept it. */
    public Optional<EventSection> section() {
        return event != null ? Optional.of(EventSection.NODE) : EventSection.of(request);
    }

    private static Instant timeOf(HistoryEvent event, AuditEntry request) {
        return event != null ? event.time() : Instant.parse(String.valueOf(request.time()));
    }
}
