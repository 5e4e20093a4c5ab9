package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.journal.StoredOperation;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import io.raftkv.ctl.service.history.FiredAlert;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * All that is known about a stretch of time, and about the time around it.
 *
 * @param hours of each node, with its events
 * @param minutes of each node, as far as minutes are kept
 * @param down ids of the nodes that answer nobody now, or not the leader
 * @param requests the oldest first, each once
 * @param commands of this user for this cluster, each once
 * @param operations of this user that no finished command names
 */
record TimelineSources(
        Instant now,
        List<NodeHistory> hours,
        List<NodeHistory> minutes,
        Set<String> down,
        List<TimelineRequest> requests,
        List<CommandAuditEntry> commands,
        List<StoredOperation> operations,
        List<FiredAlert> alerts) {

    /** The first whole hour of which the nodes still have every minute. */
    static Instant minutesSince(Instant now) {
        return HistoryResolution.HOUR
                .startOf(now.minus(HistoryResolution.MINUTE.retention()))
                .plus(HistoryResolution.HOUR.length());
    }
}
