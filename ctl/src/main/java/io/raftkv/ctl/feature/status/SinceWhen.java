package io.raftkv.ctl.feature.status;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.ctl.base.cluster.AtOnce;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.AnsweringAgents;
import io.raftkv.ctl.service.diagnosis.ResponsiveAgent;
import io.raftkv.ctl.service.history.NodePast;
import io.raftkv.ctl.service.history.Onsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Dates the findings of a status. Without a finding that the past can date, no node is asked anything. */
final class SinceWhen {
    private static final Map<HistoryResolution, Duration> LOOKS_BACK =
            Map.of(HistoryResolution.MINUTE, Duration.ofDays(2), HistoryResolution.HOUR, Duration.ofDays(30));
    /** An answer may take this long, so a smaller difference says nothing about the node's clock. */
    private static final Duration CLOCK_UNSURE = Duration.ofSeconds(2);

    private final Map<Subject, Optional<Instant>> onsets = new HashMap<>();

    private record Subject(String code, String node) {
        Subject(ClusterFinding finding) {
            this(finding.code(), finding.node());
        }
    }

    SinceWhen(Invocation invocation, ClusterStatus status) {
        if (!dateable(status).isEmpty()) {
            Instant now = Instant.now();
            Onsets past = new Onsets(
                    status,
                    ask(invocation, status, HistoryResolution.MINUTE, now),
                    ask(invocation, status, HistoryResolution.HOUR, now),
                    now);
            dateable(status).forEach(finding -> onsets.put(new Subject(finding), past.of(finding)));
        }
    }

    /** Whether it was made for the same findings. */
    boolean fits(ClusterStatus status) {
        List<ClusterFinding> findings = dateable(status);
        return findings.size() == onsets.size()
                && findings.stream().map(Subject::new).allMatch(onsets::containsKey);
    }

    ClusterStatus dated(ClusterStatus status) {
        return status.with(status.findings().stream()
                .map(finding -> onsets.getOrDefault(new Subject(finding), Optional.empty())
                        .map(finding::since)
                        .orElse(finding))
                .toList());
    }

    private static List<ClusterFinding> dateable(ClusterStatus status) {
        return status.findings().stream()
                .filter(finding -> !Onsets.needs(finding).isEmpty())
                .toList();
    }

    private static List<NodePast> ask(
            Invocation invocation, ClusterStatus status, HistoryResolution step, Instant now) {
        return status.findings().stream()
                        .anyMatch(finding -> Onsets.needs(finding).contains(step))
                ? AtOnce.each(AnsweringAgents.of(invocation::agentOf, status), agent -> ask(agent, step, now))
                : List.of();
    }

    /** One question with little patience, unlike {@link io.raftkv.ctl.service.history.Recall}: the status must not wait for it. */
    private static NodePast ask(ResponsiveAgent agent, HistoryResolution step, Instant now) {
        String id = agent.node().id();
        try {
            HistoryResponse told =
                    agent.client().history(step, now.minus(LOOKS_BACK.get(step)), now.plus(Duration.ofDays(1)));
            Duration ahead = Duration.ofMillis(told.nowMillis() - System.currentTimeMillis());
            return new NodePast(
                    id,
                    told.samples(),
                    told.events(),
                    Optional.empty(),
                    ahead.abs().compareTo(CLOCK_UNSURE) < 0 ? Duration.ZERO : ahead,
                    Optional.empty());
        } catch (CtlException notTold) {
            return NodePast.unknown(id, notTold.getMessage());
        }
    }
}
