package io.raftkv.ctl.feature.status;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.ResponsiveAgent;
import io.raftkv.ctl.service.history.FindingStartTimeEstimator;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adds start times to a status's findings, using the node history. No node is queried unless the history can date at
 * least one finding.
 */
final class FindingStartTimeAnnotator {
    private static final Map<HistoryResolution, Duration> LOOKBACK =
            Map.of(HistoryResolution.MINUTE, Duration.ofDays(2), HistoryResolution.HOUR, Duration.ofDays(30));
    /** A response can take this long, so a smaller time difference does not indicate clock skew. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(2);

    private final Map<FindingKey, Optional<Instant>> startTimes = new HashMap<>();

    private record FindingKey(String code, String node) {
        FindingKey(ClusterFinding finding) {
            this(finding.code(), finding.node());
        }
    }

    FindingStartTimeAnnotator(Invocation invocation, ClusterStatus status) {
        if (!dateable(status).isEmpty()) {
            Instant now = Instant.now();
            FindingStartTimeEstimator history = new FindingStartTimeEstimator(
                    status,
                    fetchHistory(invocation, status, HistoryResolution.MINUTE, now),
                    fetchHistory(invocation, status, HistoryResolution.HOUR, now),
                    now);
            dateable(status).forEach(finding -> startTimes.put(new FindingKey(finding), history.of(finding)));
        }
    }

    /** Returns whether this instance was created for the same findings as the given status has. */
    boolean matches(ClusterStatus status) {
        List<ClusterFinding> findings = dateable(status);
        return findings.size() == startTimes.size()
                && findings.stream().map(FindingKey::new).allMatch(startTimes::containsKey);
    }

    ClusterStatus withStartTimes(ClusterStatus status) {
        return status.withFindings(status.findings().stream()
                .map(finding -> startTimes
                        .getOrDefault(new FindingKey(finding), Optional.empty())
                        .map(finding::since)
                        .orElse(finding))
                .toList());
    }

    private static List<ClusterFinding> dateable(ClusterStatus status) {
        return status.findings().stream()
                .filter(finding ->
                        !FindingStartTimeEstimator.requiredResolutions(finding).isEmpty())
                .toList();
    }

    private static List<NodeHistory> fetchHistory(
            Invocation invocation, ClusterStatus status, HistoryResolution historyResolution, Instant now) {
        return status.findings().stream()
                        .anyMatch(finding -> FindingStartTimeEstimator.requiredResolutions(finding)
                                .contains(historyResolution))
                ? Parallel.map(
                        ResponsiveAgent.select(invocation::agentOf, status),
                        agent -> fetchHistory(agent, historyResolution, now))
                : List.of();
    }

    /**
     * Fetches a node's history. Unlike {@link io.raftkv.ctl.service.history.HistoryClient}, sends a single request with
     * a short timeout, so that the status is not delayed.
     */
    private static NodeHistory fetchHistory(ResponsiveAgent agent, HistoryResolution historyResolution, Instant now) {
        String id = agent.node().id();
        try {
            HistoryResponse response = agent.client()
                    .history(
                            historyResolution,
                            now.minus(LOOKBACK.get(historyResolution)),
                            now.plus(Duration.ofDays(1)));
            Duration clockOffset = Duration.ofMillis(response.nowMillis() - System.currentTimeMillis());
            return new NodeHistory(
                    id,
                    response.samples(),
                    response.events(),
                    Optional.empty(),
                    clockOffset.abs().compareTo(CLOCK_TOLERANCE) < 0 ? Duration.ZERO : clockOffset,
                    Optional.empty());
        } catch (CtlException unavailable) {
            return NodeHistory.unavailable(id, unavailable.getMessage());
        }
    }
}
