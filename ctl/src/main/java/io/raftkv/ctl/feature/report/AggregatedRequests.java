package io.raftkv.ctl.feature.report;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import io.raftkv.ctl.service.audit.MassChange;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The activities that span several requests in the nodes' audit logs.
 *
 * @param backupClients the identities that ran a continuous backup during the report period
 */
record AggregatedRequests(
        List<MassChange> massChanges, List<String> backupClients, List<MaintenanceCause> membershipChanges) {
    private static final Map<String, String> MEMBERSHIP =
            Map.of("POST /cluster/join", "a node joined", "POST /cluster/remove", "a node was removed");

    /** Within this time, the same request for the same node belongs to one change. Both the operator and the node send a join. */
    private static final Duration CHANGE_LENGTH_MAX = Duration.ofMinutes(30);

    static AggregatedRequests of(List<AuditEntry> entries, List<NodeHistory> histories, Instant since) {
        Map<String, Duration> clockOffsets =
                histories.stream().collect(Collectors.toMap(NodeHistory::id, NodeHistory::clockAhead));
        return new AggregatedRequests(
                MassChange.of(entries, node -> clockOffsets.getOrDefault(node, Duration.ZERO)),
                entries.stream()
                        .filter(entry -> AuditSummary.of(entry)
                                .filter(totals ->
                                        totals.changes() == 0 && totals.last().isAfter(since))
                                .isPresent())
                        .map(AuditEntry::principal)
                        .distinct()
                        .sorted()
                        .toList(),
                membershipChanges(entries));
    }

    private static List<MaintenanceCause> membershipChanges(List<AuditEntry> entries) {
        List<AuditEntry> requests = entries.stream()
                .filter(entry ->
                        MEMBERSHIP.containsKey(entry.action()) && entry.status() < 400 && entry.target() != null)
                .sorted(Comparator.comparing(entry -> Instant.parse(entry.time())))
                .toList();
        List<MaintenanceCause> changes = new ArrayList<>();
        Map<String, MaintenanceCause> latestByNode = new HashMap<>();
        for (AuditEntry request : requests) {
            MaintenanceCause change =
                    new MaintenanceCause(Instant.parse(request.time()), MEMBERSHIP.get(request.action()));
            MaintenanceCause previous = latestByNode.put(request.target().get("node_id"), change);
            if (previous == null
                    || !previous.description().equals(change.description())
                    || change.time().isAfter(previous.time().plus(CHANGE_LENGTH_MAX))) {
                changes.add(change);
            }
        }
        return changes;
    }
}
