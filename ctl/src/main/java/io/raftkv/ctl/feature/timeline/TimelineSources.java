package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import io.raftkv.ctl.service.audit.MassChange;
import io.raftkv.ctl.service.history.ClusterEventLog;
import io.raftkv.ctl.service.history.FiredAlert;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The data from which a timeline is built, covering its time range and a margin around it.
 *
 * @param hours each node's hourly history, including its events
 * @param minutes each node's per-minute history, as far as it is retained
 * @param down the IDs of the nodes that are known to be down or not responding to the leader
 * @param requests the deduplicated requests, oldest first
 * @param unreadAuditLogs the IDs of the nodes whose audit logs were not read completely
 * @param commands this user's deduplicated commands for this cluster
 * @param running the IDs of the commands whose processes are still running
 * @param operations the recorded operations of all administrators
 */
record TimelineSources(
        Instant now,
        List<NodeHistory> hours,
        List<NodeHistory> minutes,
        ClusterEventLog eventLog,
        Set<String> down,
        List<TimelineAuditEntry> requests,
        List<String> unreadAuditLogs,
        List<CommandAuditEntry> commands,
        Set<String> running,
        List<KnownOperation> operations,
        List<BackupGap> backupGaps,
        List<FiredAlert> alerts) {

    /** Returns the start of the first full hour for which the nodes still retain all per-minute samples. */
    static Instant minutesSince(Instant now) {
        return HistoryResolution.HOUR
                .startOf(now.minus(HistoryResolution.MINUTE.retention()))
                .plus(HistoryResolution.HOUR.length());
    }

    Duration clockAhead(String node) {
        return hours.stream()
                .filter(history -> history.id().equals(node))
                .findFirst()
                .map(NodeHistory::clockAhead)
                .orElse(Duration.ZERO);
    }

    /** Returns the events of the current and former members. */
    List<NodeHistory> allHistories() {
        return eventLog.addEventsTo(hours);
    }

    List<MassChange> massChanges() {
        return MassChange.of(requests.stream().map(TimelineAuditEntry::entry).toList(), this::clockAhead);
    }
}
