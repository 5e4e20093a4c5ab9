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

/** What the nodes remember. All are asked even if one is examined, because the leader knows when that one fell silent. */
record NodeHistories(List<NodeHistory> minutes, List<NodeHistory> hours, Instant now) {
    /** The clock of a node may be ahead. */
    private static final Duration AHEAD_MAX = Duration.ofDays(1);

    static NodeHistories of(Invocation invocation, ClusterFacts examination) {
        HistoryClient recall = invocation.history(examination.status(), true);
        List<NodeStatus> nodes = examination.status().nodes();
        Instant now = Instant.now();
        Instant until = now.plus(AHEAD_MAX);
        List<NodeHistory> minutes = recall.of(
                nodes.stream()
                        .filter(node -> node.isUp()
                                || examination
                                        .node(node.id())
                                        .flatMap(NodeFacts::host)
                                        .isPresent())
                        .toList(),
                new NodeHistoryQuery(HistoryResolution.MINUTE, now.minus(HistoryResolution.MINUTE.kept()), until));
        // Whoever has refused or kept silent once is not asked again.
        List<NodeHistory> hours = recall.of(
                nodes.stream()
                        .filter(node -> node.isUp() && hasTold(node, minutes))
                        .toList(),
                new NodeHistoryQuery(HistoryResolution.HOUR, now.minus(CapacityForecast.LOOKS_BACK), until));
        return new NodeHistories(minutes, hours, now);
    }

    private static boolean hasTold(NodeStatus node, List<NodeHistory> pasts) {
        return pasts.stream()
                .anyMatch(past -> past.id().equals(node.id()) && past.missing().isEmpty());
    }
}
