package io.raftkv.ctl.feature.doctor;

import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
import static io.raftkv.ctl.base.remedy.ActionKind.JOIN;
import static io.raftkv.ctl.base.remedy.ActionKind.MANUAL;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.HostRecordClient;
import io.raftkv.ctl.cli.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the checks that need only the collected facts, and those that concern the whole cluster. */
final class ClusterChecks {
    private static final int LEADER_CHANGES_MAX = 3;

    private ClusterChecks() {}

    static List<DoctorFinding> of(Invocation invocation, ClusterFacts facts) {
        List<DoctorFinding> findings = new ArrayList<>(new AvailabilityChecks(facts).findings());
        findings.addAll(checkElections(facts.nodes()));
        findings.addAll(SettingsChecks.of(facts.nodes().stream()
                .filter(node -> node.status().isMember() && !node.status().isStandalone())
                .toList()));
        SettingsChecks.checkPartlySecured(facts.nodes()).ifPresent(findings::add);
        findings.addAll(HostChecks.checkClocks(facts.nodes()));
        facts.hosts()
                .forEach((id, host) -> host.changedKey()
                        .ifPresent(failure -> findings.add(DoctorFinding.warning(
                                FindingCode.HOST_KEY_CHANGED,
                                id,
                                "the host's SSH key has changed",
                                "the host may have been reinstalled, and cannot be checked or changed from this machine",
                                failure.remedy().map(MANUAL::instruct).orElse(null)))));
        for (NodeFacts node : facts.nodes()) {
            findings.addAll(AgentChecks.of(invocation, node));
            findings.addAll(HostChecks.of(invocation, node));
        }
        return findings;
    }

    /**
     * Checks for frequent leader changes, which each node counts separately, except for returns to the preferred zone. Skipped if a host is overloaded, because
     * overload delays the leader and causes elections.
     */
    private static List<DoctorFinding> checkElections(List<NodeFacts> nodes) {
        long changes = nodes.stream()
                        .flatMap(node -> node.metrics().stream())
                        .mapToLong(metrics -> Math.round(metrics.sum("raftkv_raft_recent_leader_changes")))
                        .max()
                        .orElse(0)
                - nodes.stream()
                        .flatMap(node -> node.metrics().stream())
                        .mapToLong(metrics -> Math.round(metrics.sum("raftkv_raft_recent_leadership_returns")))
                        .sum();
        boolean overloaded = nodes.stream()
                .flatMap(node -> node.host().stream())
                .anyMatch(host -> host.overload("load15").isPresent());
        return changes <= LEADER_CHANGES_MAX || overloaded
                ? List.of()
                : List.of(DoctorFinding.warning(
                        FindingCode.ELECTIONS,
                        null,
                        "the leader has changed " + changes + " times within 15 minutes",
                        "writes pause during each leader change",
                        INSPECT.run("raftkvctl node logs --since 15m")
                                .comment("the 'leadership lost' lines show the cause")));
    }

    /**
     * Reports a single voter that remains from a larger cluster. The status already reports two voters, and a single
     * voter with spares.
     */
    static Optional<DoctorFinding> checkRedundancy(Invocation invocation, ClusterStatus status) {
        if (status.voters() != 1
                || !status.hasLeader()
                || status.epoch() == null
                || !status.placementOrDefault().spares().isEmpty()) {
            return Optional.empty();
        }
        List<String> lost = new HostRecordClient(invocation.agentOf(status.require(status.leader())))
                .removals().entrySet().stream()
                        .filter(removal ->
                                status.epoch().equals(removal.getValue().value().lostInEpoch()))
                        .map(Map.Entry::getKey)
                        .toList();
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of(DoctorFinding.warning(
                        FindingCode.NO_REDUNDANCY,
                        null,
                        status.leader() + " is the only voter after the loss of " + String.join(", ", lost),
                        "if this node fails, the cluster is unavailable and writes since the last backup may be lost",
                        JOIN.on("ID").comment("repeat until there are three voters")));
    }
}
