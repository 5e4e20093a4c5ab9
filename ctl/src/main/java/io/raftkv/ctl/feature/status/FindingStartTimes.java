package io.raftkv.ctl.feature.status;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.ResponsiveAgent;
import io.raftkv.ctl.service.diagnosis.ResponsiveAgents;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.history.ProblemStartTimes;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Dates the findings of a status. Without a finding that the past can date, no node is asked anything. */
final class FindingStartTimes {
    private static final Map<HistoryResolution, Duration> LOOKS_BACK =
            Map.of(HistoryResolution.MINUTE, Duration.ofDays(2), HistoryResolution.HOUR, Duration.ofDays(30));
    /** An answer may take this long, so a smaller difference says nothing about the node's clock. */
    private static final Duration CLOCK_UNSURE = Duration.ofSeconds(2);

    private final Map<FindingKey, Optional<Instant>> onsets = new HashMap<>();

    private record FindingKey(String code, String node) {
        FindingKey(ClusterFinding finding) {
            this(finding.code(), finding.node());
        }
    }

    FindingStartTimes(Invocation invocation, ClusterStatus status) {
        if (!dateable(status).isEmpty()) {
            Instant now = Instant.now();
            ProblemStartTimes past = new ProblemStartTimes(
                    status,
                    ask(invocation, status, HistoryResolution.MINUTE, now),
                    ask(invocation, status, HistoryResolution.HOUR, now),
                    now);
            dateable(status).forEach(finding -> onsets.put(new FindingKey(finding), past.of(finding)));
        }
    }

    /** Whether it was made for the same findings. */
    boolean fits(ClusterStatus status) {
        List<ClusterFinding> findings = dateable(status);
        return findings.size() == onsets.size()
                && findings.stream().map(FindingKey::new).allMatch(onsets::containsKey);
    }

    ClusterStatus dated(ClusterStatus status) {
        return status.with(status.findings().stream()
                .map(finding -> onsets.getOrDefault(new FindingKey(finding), Optional.empty())
                        .map(finding::since)
                        .orElse(finding))
                .toList());
    }

    private static List<ClusterFinding> dateable(ClusterStatus status) {
        return status.findings().stream()
                .filter(finding -> !ProblemStartTimes.needs(finding).isEmpty())
                .toList();
    }

    private static List<NodeHistory> ask(
            Invocation invocation, ClusterStatus status, HistoryResolution step, Instant now) {
        return status.findings().stream()
                        .anyMatch(finding -> ProblemStartTimes.needs(finding).contains(step))
                ? Parallel.each(ResponsiveAgents.of(invocation::agentOf, status), agent -> ask(agent, step, now))
                : List.of();
    }

    /** One question with little patience, unlike {@link io.raftkv.ctl.service.history.HistoryClient}: the status must not wait for it. */
    private static NodeHistory ask(ResponsiveAgent agent, HistoryResolution step, Instant now) {
        String id = agent.node().id();
        try {
            HistoryResponse told =
                    agent.client().history(step, now.minus(LOOKS_BACK.get(step)), now.plus(Duration.ofDays(1)));
            Duration ahead = Duration.ofMillis(told.nowMillis() - System.currentTimeMillis());
            return new NodeHistory(
                    id,
                    told.samples(),
                    told.events(),
                    Optional.empty(),
                    ahead.abs().compareTo(CLOCK_UNSURE) < 0 ? Duration.ZERO : ahead,
                    Optional.empty());
        } catch (CtlException notTold) {
            return NodeHistory.unknown(id, notTold.getMessage());
        }
    }
}
