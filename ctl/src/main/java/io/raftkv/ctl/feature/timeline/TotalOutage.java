package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.service.history.ClusterRebuild;
import io.raftkv.ctl.service.history.NodeEvent;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The outage that preceded a restore for which no node was running. No node could record its start.
 *
 * @param since the cluster's last known activity
 */
record TotalOutage(Instant since, Instant until) {
    /** Returns empty if a node was running, or if the last node was stopped on request, which has its own entry. */
    static Optional<TotalOutage> before(ClusterRebuild restore, List<NodeHistory> histories) {
        if (restore.gap().isEmpty() || !restore.stateTime().isBefore(restore.time())) {
            return Optional.empty();
        }
        Optional<NodeEvent> last = histories.stream()
                .flatMap(history -> activityBefore(restore, history).stream())
                .filter(event -> event.time().isAfter(restore.stateTime()))
                .max(Comparator.comparing(NodeEvent::time));
        return last.filter(event -> event.is(HistoryEvent.STOPPED)).isPresent()
                ? Optional.empty()
                : Optional.of(new TotalOutage(last.map(NodeEvent::time).orElse(restore.stateTime()), restore.time()));
    }

    private static List<NodeEvent> activityBefore(ClusterRebuild restore, NodeHistory history) {
        List<NodeEvent> activity = new ArrayList<>();
        for (HistoryEvent event : history.eventsOfLatestCluster()) {
            Instant time = history.localTime(event);
            if (!time.isBefore(restore.time())
                    || restore.epoch().equals(event.details().get("epoch"))) {
                break;
            }
            if (!event.code().equals(HistoryEvent.NOT_STARTED)) {
                activity.add(new NodeEvent(time, history.id(), event.code(), event.details()));
            }
        }
        return activity;
    }

    TimelineEntry entry() {
        return TimelineEntry.clusterOutage(
                        since,
                        "every node was down until the restore; this is the last recorded activity, so the outage may"
                                + " have begun later")
                .withEnd(until)
                .unmergeable();
    }
}
