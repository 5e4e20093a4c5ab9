package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.history.Forecast;
import io.raftkv.ctl.service.history.NodeHistoryQuery;
import io.raftkv.ctl.service.history.NodePast;
import io.raftkv.ctl.service.history.Recall;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** What the nodes remember. All are asked even if one is examined, because the leader knows when that one fell silent. */
record Memories(List<NodePast> minutes, List<NodePast> hours, Instant now) {
    /** The clock of a node may be ahead. */
    private static final Duration AHEAD_MAX = Duration.ofDays(1);

    static Memories of(Invocation invocation, Examination examination) {
        Recall recall = invocation.history(examination.status(), true);
        List<NodeStatus> nodes = examination.status().nodes();
        Instant now = Instant.now();
        Instant until = now.plus(AHEAD_MAX);
        List<NodePast> minutes = recall.of(
                nodes.stream()
                        .filter(node -> node.isUp()
                                || examination
                                        .node(node.id())
                                        .flatMap(NodeFacts::host)
                                        .isPresent())
                        .toList(),
                new NodeHistoryQuery(HistoryResolution.MINUTE, now.minus(HistoryResolution.MINUTE.kept()), until));
        // Whoever has refused or kept silent once is not asked again.
        List<NodePast> hours = recall.of(
                nodes.stream()
                        .filter(node -> node.isUp() && hasTold(node, minutes))
                        .toList(),
                new NodeHistoryQuery(HistoryResolution.HOUR, now.minus(Forecast.LOOKS_BACK), until));
        return new Memories(minutes, hours, now);
    }

    private static boolean hasTold(NodeStatus node, List<NodePast> pasts) {
        return pasts.stream()
                .anyMatch(past -> past.id().equals(node.id()) && past.missing().isEmpty());
    }
}
