package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.event.EventLogResponse;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.event.EventRecords;
import io.raftkv.auth.CallerKind;
import io.raftkv.http.Exchange;
import io.raftkv.node.event.EventLog;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** Serves the event log to operators, and accepts records from the other members. */
public record EventLogEndpoints(EventLog eventLog) {
    /** Omits the audit entries unless the caller may also read the audit log. */
    void list(Exchange exchange) {
        EventLogResponse all = eventLog.list(exchange.parameters().time("since", Instant.EPOCH));
        boolean isAdmin = exchange.caller().hasRole(Role.ADMIN);
        exchange.respondJson(
                200,
                new EventLogResponse(
                        all.records().stream()
                                .filter(record -> isAdmin || record.request() == null)
                                .toList(),
                        all.gaps()));
    }

    /** Rejects administrators' tokens, which could otherwise forge records or displace those of their own actions. */
    void append(Exchange exchange) {
        if (!Set.of(CallerKind.CLUSTER_TOKEN, CallerKind.NONE, CallerKind.TOLERATED)
                .contains(exchange.caller().kind())) {
            throw new ApiException(ErrorCode.FORBIDDEN, "only the cluster's members can add records to the event log");
        }
        List<EventRecord> records = exchange.json(EventRecords.class).records();
        RecordEndpoints.change(exchange, () -> eventLog.append(records));
    }
}
