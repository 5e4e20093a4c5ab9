package io.raftkv.ctl.feature.report;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import io.raftkv.ctl.service.audit.MassDeletion;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The activity that the nodes' audit logs record as totals instead of individual requests.
 *
 * @param backupClients the identities that ran a continuous backup during the report period
 */
record AggregatedRequests(List<MassDeletion> deletions, List<String> backupClients) {
    static AggregatedRequests of(List<AuditEntry> entries, List<NodeHistory> histories, Instant since) {
        Map<String, Duration> clockOffsets =
                histories.stream().collect(Collectors.toMap(NodeHistory::id, NodeHistory::clockAhead));
        return new AggregatedRequests(
                MassDeletion.of(entries, node -> clockOffsets.getOrDefault(node, Duration.ZERO)),
                entries.stream()
                        .filter(entry -> AuditSummary.of(entry)
                                .filter(totals -> totals.deletedKeys() == 0
                                        && totals.last().isAfter(since))
                                .isPresent())
                        .map(AuditEntry::principal)
                        .distinct()
                        .sorted()
                        .toList());
    }
}
