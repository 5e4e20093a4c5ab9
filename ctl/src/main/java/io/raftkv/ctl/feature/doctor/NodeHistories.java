package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.history.CapacityForecast;
import io.raftkv.ctl.service.history.HistoryClient;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.history.NodeHistoryQuery;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The history recorded by the nodes. All nodes are queried even if only one is being checked, because the leader knows
 * when that node stopped responding.
 */
record NodeHistories(List<NodeHistory> minutes, List<NodeHistory> hours, Instant now) {
    /** The allowance for a node whose clock is ahead. */
    private static final Duration CLOCK_SKEW_MAX = Duration.ofDays(1);

    static NodeHistories of(Invocation invocation, ClusterFacts facts) {
        HistoryClient historyClient = invocation.history(facts.status(), true);
        List<NodeStatus> nodes = facts.status().nodes();
        Instant now = Instant.now();
        Instant until = now.plus(CLOCK_SKEW_MAX);
        List<NodeHistory> minutes = historyClient.fetch(
                nodes.stream()
                        .filter(node -> node.isUp()
                                || facts.node(node.id())
                                        .flatMap(NodeFacts::host)
                                        .isPresent())
                        .toList(),
                new NodeHistoryQuery(HistoryResolution.MINUTE, now.minus(HistoryResolution.MINUTE.retention()), until));
        // Skip nodes that rejected the first request or did not respond.
        List<NodeHistory> hours = historyClient.fetch(
                nodes.stream()
                        .filter(node -> node.isUp() && hasHistory(node, minutes))
                        .toList(),
                new NodeHistoryQuery(HistoryResolution.HOUR, now.minus(CapacityForecast.LOOKBACK), until));
        return new NodeHistories(minutes, hours, now);
    }

    private static boolean hasHistory(NodeStatus node, List<NodeHistory> histories) {
        return histories.stream()
                .anyMatch(history ->
                        history.id().equals(node.id()) && history.missing().isEmpty());
    }
}
