package io.raftkv.ctl.timeline;

import io.raftkv.api.AuditResponse.AuditEntry;
import io.raftkv.api.HistoryApi.Step;
import io.raftkv.ctl.cli.CommandAudit.CommandEntry;
import io.raftkv.ctl.journal.OperationStore.StoredOperation;
import io.raftkv.ctl.monitor.FiredAlerts.Episode;
import io.raftkv.ctl.past.NodePast;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * All that is known about a stretch of time, and about the time around it.
 *
 * @param hours of each node, with its events
 * @param minutes of each node, as far as minutes are kept
 * @param down ids of the nodes that do not answer now
 * @param requests the oldest first, each once
 * @param commands of this user for this cluster, each once
 * @param operations of this user that no finished command names
 */
record Sources(
        Instant now,
        List<NodePast> hours,
        List<NodePast> minutes,
        Set<String> down,
        List<Request> requests,
        List<CommandEntry> commands,
        List<StoredOperation> operations,
        List<Episode> alerts) {
    /** @param time of the answer, by this machine's clock */
    record Request(Instant time, AuditEntry entry) {}

    /** The first whole hour of which the nodes still have every minute. */
    static Instant minutesSince(Instant now) {
        return Step.HOUR.startOf(now.minus(Step.MINUTE.kept())).plus(Step.HOUR.length());
    }
}
