package io.raftkv.ctl.base.cluster;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.RejoinAdvice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Derives failures, warnings and an overall verdict from a cluster's status. */
final class ClusterHealthEvaluator {
    private final ClusterStatus status;
    private final List<ClusterFinding> findings = new ArrayList<>();

    private ClusterHealthEvaluator(ClusterStatus status) {
        this.status = status;
    }

    /** @param anyResponded whether any agent responded */
    static ClusterStatus of(ClusterStatus status, boolean anyResponded) {
        ClusterHealthEvaluator clusterHealthEvaluator = new ClusterHealthEvaluator(status);
        clusterHealthEvaluator.check(anyResponded);
        return new ClusterStatus(
                status.name(),
                status.clusterId(),
                status.epoch(),
                clusterHealthEvaluator.verdict(anyResponded),
                status.leader(),
                status.term(),
                status.voters(),
                status.tolerates(),
                status.nodes(),
                clusterHealthEvaluator.findings,
                status.drift());
    }

    private ClusterVerdict verdict(boolean anyResponded) {
        if (!anyResponded) {
            return ClusterVerdict.UNREACHABLE;
        }
        if (status.leader().isEmpty()) {
            return ClusterVerdict.UNAVAILABLE;
        }
        return findings.stream().anyMatch(ClusterFinding::isFailure) ? ClusterVerdict.DEGRADED : ClusterVerdict.HEALTHY;
    }

    private void check(boolean anyResponded) {
        if (anyResponded && status.hasOnlyFormerMembers()) {
            fail(
                    "NO_LEADER",
                    null,
                    "only former members were queried, so the cluster's leader is unknown",
                    "select a current member with --context or --endpoints");
        } else if (anyResponded && status.leader().isEmpty()) {
            fail("NO_LEADER", null, "the cluster has no leader and cannot accept writes", leaderRemedy());
        }
        for (NodeStatus node : status.nodes()) {
            check(node);
        }
        if (status.nodes().stream().anyMatch(NodeStatus::isDraining)
                && status.nodes().stream().noneMatch(node -> node.isUp() && !node.isDraining())) {
            fail(
                    "ALL_DRAINED",
                    null,
                    "all running nodes are drained, so no node serves clients",
                    "raftkvctl node undrain "
                            + status.nodes().stream()
                                    .filter(NodeStatus::isDraining)
                                    .findFirst()
                                    .orElseThrow()
                                    .id());
        }
        Map<String, List<String>> clusters = nodesBy(node -> node.isOut() ? null : node.cluster());
        if (clusters.size() > 1) {
            fail(
                    "MIXED_CLUSTERS",
                    null,
                    "the nodes belong to different clusters or epochs: " + formatGroups(clusters),
                    status.nodes().stream()
                            .filter(node -> isInOtherCluster(node) && !node.isOut())
                            .findFirst()
                            .map(node -> RejoinAdvice.of(node.id()))
                            .orElse(null));
        }
        new Quorum(status.voters())
                .evenCountWarning()
                .ifPresent(warning ->
                        warn("EVEN_VOTERS", null, warning, "raftkvctl join ID HOST --install, or raftkvctl remove ID"));
        Map<String, List<String>> versions = nodesBy(NodeStatus::version);
        if (versions.size() > 1) {
            warn("MIXED_VERSIONS", null, "the nodes run " + formatGroups(versions), null);
        }
    }

    /** Groups the node IDs by the given value, skipping nodes that have none. */
    private Map<String, List<String>> nodesBy(Function<NodeStatus, String> value) {
        return status.nodes().stream()
                .filter(node -> value.apply(node) != null)
                .collect(Collectors.groupingBy(
                        value, TreeMap::new, Collectors.mapping(NodeStatus::id, Collectors.toList())));
    }

    private static String formatGroups(Map<String, List<String>> nodesByValue) {
        return nodesByValue.entrySet().stream()
                .map(each -> each.getKey() + " (" + String.join(", ", each.getValue()) + ")")
                .collect(Collectors.joining(", "));
    }

    private boolean isInOtherCluster(NodeStatus node) {
        return node.cluster() != null && !node.cluster().equals(status.clusterId() + "/" + status.epoch());
    }

    private String leaderRemedy() {
        if (status.tolerates() >= 0) {
            return "raftkvctl wait --for=leader   # enough voters are running; if this times out, check the network between them, including for packet loss";
        }
        if (status.voters() == 0) {
            return "bring back the nodes that are down; if they are permanently lost: raftkvctl recover quorum --dry-run";
        }
        int needed = new Quorum(status.voters()).majority();
        return "bring back the nodes that are down, and repair those that do not vote: quorum requires " + needed
                + " of the " + status.voters() + " voters, and " + (needed + status.tolerates()) + " "
                + (needed + status.tolerates() == 1 ? "is " : "are ")
                + "available; if the others are permanently lost: raftkvctl recover quorum --dry-run";
    }

    private void check(NodeStatus node) {
        String reason =
                node.problems().stream().map(RejoinAdvice::describeProblem).collect(Collectors.joining("; "));
        switch (node.state()) {
            case "down" ->
                fail(
                        "NODE_DOWN",
                        node.id(),
                        reason.isEmpty() ? "is unreachable" : withoutName(node.id(), reason),
                        null); // the remedy depends on the access to the host
            case "degraded" ->
                fail(
                        "NODE_DEGRADED",
                        node.id(),
                        reason.isEmpty() ? "reports that it is degraded" : reason,
                        node.isOut() ? RejoinAdvice.of(node.id()) : null);
            case "no member" ->
                fail(
                        "NO_MEMBER",
                        node.id(),
                        reason.isEmpty() ? "is reachable, but is not a member of this cluster" : reason,
                        // After a full restart, agents do not know the membership until the leader has started working.
                        node.isOut() || (status.hasLeader() && status.voters() > 0) ? joinRemedy(node) : null);
            case "waiting" ->
                warn(
                        "AWAITING_QUORUM",
                        node.id(),
                        "is waiting for a quorum; its membership cannot be confirmed until a leader is elected",
                        null);
            case "drained" ->
                warn(
                        "NODE_DRAINED",
                        node.id(),
                        "is drained: it serves no clients",
                        "raftkvctl node undrain " + node.id());
            case "joining" -> warn("MEMBERSHIP_CHANGE", node.id(), "is joining", null);
            case "promoting" -> warn("MEMBERSHIP_CHANGE", node.id(), "is being promoted to voter", null);
            default -> {}
        }
        boolean inOtherCluster = isInOtherCluster(node) && !node.isOut(); // already reported as MIXED_CLUSTERS
        if (node.isVoter() && node.reports(HealthProblem.DISK_STALLED)) {
            fail(
                    HealthProblem.DISK_STALLED,
                    node.id(),
                    "cannot write to its disk, so it does not count toward quorum",
                    "on its host: dmesg; iostat -x 1 10; if the disk does not recover: raftkvctl replace " + node.id()
                            + " NEW_ID HOST");
        } else if (!inOtherCluster && node.isVoter() && node.isUp() && !node.votes()) {
            fail(
                    "NO_VOTE",
                    node.id(),
                    "is reachable, but does not vote, so it does not count toward quorum",
                    node.isOut()
                            ? null
                            : "check that the leader can reach this node's Raft address, " + node.address());
        }
        // The leader does not know an unreachable node's progress, and a different cluster has a different log.
        if (!isInOtherCluster(node) && node.isUp() && node.lag() != null && node.lag() > NodeStatus.LAG_WARNING) {
            warn("LAG", node.id(), node.lag() + " entries behind the leader", null);
        }
        if (node.isBelowDiskReserve()) {
            boolean isLeader = node.id().equals(status.leader());
            fail(
                    "DISK_RESERVE",
                    node.id(),
                    "free disk space is below storage.reserve: "
                            + (isLeader ? "writes are rejected" : "the node cannot accept writes"),
                    "free disk space"
                            + (isLeader ? "; if another node has enough space: raftkvctl leader transfer" : ""));
        } else if (node.diskUsedPercent() != null && node.diskUsedPercent() >= NodeStatus.DISK_WARNING_PERCENT) {
            warn("DISK", node.id(), "disk is " + node.diskUsedPercent() + "% full", null);
        }
    }

    private static String joinRemedy(NodeStatus node) {
        return (node.isOut()
                        ? RejoinAdvice.of(node.id())
                        : "raftkvctl join " + node.id() + " "
                                + Endpoint.parse(node.http()).host())
                + ", or remove the node from the context: raftkvctl context sync";
    }

    /**
     * Strips the leading node name from a reason. An agent that never reported its ID is named by its address, which
     * the reason repeats.
     */
    private static String withoutName(String id, String reason) {
        return reason.startsWith(id) ? reason.substring(id.length()).replaceFirst("^:? ", "") : reason;
    }

    private void fail(String code, String node, String evidence, String remedy) {
        findings.add(new ClusterFinding(FindingSeverity.FAILURE, node, new HealthProblem(code, evidence, remedy)));
    }

    private void warn(String code, String node, String evidence, String remedy) {
        findings.add(new ClusterFinding(FindingSeverity.WARNING, node, new HealthProblem(code, evidence, remedy)));
    }
}
