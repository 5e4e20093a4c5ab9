package io.raftkv.ctl.base.cluster;

import static io.raftkv.ctl.base.remedy.ActionKind.CHECK_NETWORK;
import static io.raftkv.ctl.base.remedy.ActionKind.FREE_SPACE;
import static io.raftkv.ctl.base.remedy.ActionKind.JOIN;
import static io.raftkv.ctl.base.remedy.ActionKind.MANUAL;
import static io.raftkv.ctl.base.remedy.ActionKind.PROMOTE;
import static io.raftkv.ctl.base.remedy.ActionKind.REPAIR_HOST;
import static io.raftkv.ctl.base.remedy.ActionKind.STOP_SERVICE;
import static io.raftkv.ctl.base.remedy.ActionKind.UNDRAIN;
import static io.raftkv.ctl.base.remedy.ActionKind.WAIT;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.client.ClockCheck;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.RejoinAdvice;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.remedy.Remedy;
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
                status.drift(),
                status.placement());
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
        EpochConflict.of(status).ifPresent(findings::add);
        if (anyResponded && status.hasOnlyFormerMembers()) {
            fail(
                    FindingCode.NO_LEADER,
                    null,
                    "only former members were queried, so the cluster's leader is unknown",
                    MANUAL.instruct("select a current member with --context or --endpoints"));
        } else if (anyResponded && status.leader().isEmpty()) {
            fail(FindingCode.NO_LEADER, null, "the cluster has no leader and cannot accept writes", leaderRemedy());
        }
        for (NodeStatus node : status.nodes()) {
            check(node);
        }
        if (status.nodes().stream().anyMatch(NodeStatus::isDraining)
                && status.nodes().stream().noneMatch(node -> node.isUp() && !node.isDraining())) {
            fail(
                    FindingCode.ALL_DRAINED,
                    null,
                    "all running nodes are drained, so no node serves clients",
                    UNDRAIN.on(status.nodes().stream()
                            .filter(NodeStatus::isDraining)
                            .findFirst()
                            .orElseThrow()
                            .id()));
        }
        Map<String, List<String>> clusters =
                nodesBy(node -> node.isOut() || node.isStandalone() ? null : node.cluster());
        if (clusters.size() > 1) {
            fail(
                    FindingCode.MIXED_CLUSTERS,
                    null,
                    "the nodes belong to different clusters or epochs: " + formatGroups(clusters),
                    status.nodes().stream()
                            .filter(node -> isInOtherCluster(node) && !node.isOut() && !node.isStandalone())
                            .findFirst()
                            .map(node -> RejoinAdvice.of(node.id()))
                            .orElse(null));
        }
        findings.addAll(SpareFindings.of(status));
        new Quorum(status.voters())
                .evenCountWarning()
                .filter(warning -> status.voters() == 2
                        || status.placementOrDefault().unfinishedSwap().isEmpty())
                .ifPresent(warning -> warn(FindingCode.EVEN_VOTERS, null, warning, oddVotersRemedy()));
        Map<String, List<String>> versions = nodesBy(NodeStatus::version);
        if (versions.size() > 1) {
            warn(FindingCode.MIXED_VERSIONS, null, "the nodes run " + formatGroups(versions), null);
        }
    }

    private Remedy oddVotersRemedy() {
        if (status.placementOrDefault().unfinishedSwap().isPresent()) {
            return SpareFindings.awaitSwap();
        }
        return status.standby()
                .map(NodeStatus::id)
                .filter(status::isSpare)
                .map(PROMOTE::on)
                .orElse(JOIN.on("ID"))
                .or("or: raftkvctl remove ID");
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

    private Remedy leaderRemedy() {
        if (status.tolerates() >= 0) {
            return WAIT.run("raftkvctl wait --for=leader")
                    .comment(
                            "enough voters are running; if this times out, check the network between them, including for packet loss");
        }
        int needed = new Quorum(status.voters()).majority();
        int available = needed + status.tolerates();
        return WAIT.instruct("bring back the nodes that are down"
                        + (status.voters() == 0
                                ? ""
                                : ", and repair those that do not vote: quorum requires " + needed + " of the "
                                        + status.voters() + " voters, and " + available
                                        + (available == 1 ? " is" : " are") + " available"))
                .or("if they are permanently lost: raftkvctl recover quorum --dry-run");
    }

    private void check(NodeStatus node) {
        if (node.isStandalone()) {
            fail(
                    FindingCode.STANDALONE_NODE,
                    node.id(),
                    node.describeOwnStore(),
                    STOP_SERVICE.run("systemctl disable --now raftkv").labeled("stop it on its host"));
            return;
        }
        String reason =
                node.problems().stream().map(RejoinAdvice::describeProblem).collect(Collectors.joining("; "));
        switch (node.state()) {
            case "down" ->
                fail(
                        FindingCode.NODE_DOWN,
                        node.id(),
                        reason.isEmpty() ? "is unreachable" : withoutName(node.id(), reason),
                        null); // the remedy depends on the access to the host
            case "degraded" -> checkDegraded(node, reason);
            case "no member" ->
                fail(
                        FindingCode.NO_MEMBER,
                        node.id(),
                        reason.isEmpty() ? "is reachable, but is not a member of this cluster" : reason,
                        // After a full restart, agents do not know the membership until the leader has started working.
                        node.isOut() || (status.hasLeader() && status.voters() > 0) ? joinRemedy(node) : null);
            case "waiting" ->
                warn(
                        FindingCode.AWAITING_QUORUM,
                        node.id(),
                        "is waiting for a quorum; its membership cannot be confirmed until a leader is elected",
                        null);
            case "drained" ->
                warn(FindingCode.NODE_DRAINED, node.id(), "is drained: it serves no clients", UNDRAIN.on(node.id()));
            case "joining" -> warn(FindingCode.MEMBERSHIP_CHANGE, node.id(), "is joining", null);
            case "promoting" -> warn(FindingCode.MEMBERSHIP_CHANGE, node.id(), "is being promoted to voter", null);
            default -> {}
        }
        node.problems().stream()
                .filter(problem -> problem.code().equals(ClockCheck.CLOCK_WRONG))
                .forEach(problem -> fail(
                        FindingCode.CLOCK_WRONG,
                        node.id(),
                        problem.message(),
                        REPAIR_HOST
                                .run("timedatectl set-ntp true")
                                .labeled("on its host, or on this machine if its own clock is wrong")));
        boolean inOtherCluster = isInOtherCluster(node) && !node.isOut(); // already reported as MIXED_CLUSTERS
        if (node.isVoter() && node.reports(HealthProblem.DISK_STALLED)) {
            fail(
                    FindingCode.DISK_STALLED,
                    node.id(),
                    "cannot write to its disk, so it does not count toward quorum",
                    REPAIR_HOST
                            .run("dmesg; iostat -x 1 10")
                            .labeled("on its host")
                            .or("if the disk does not recover: "
                                    + status.replacement(node.id()).text()));
        } else if (!inOtherCluster && node.isVoter() && node.isUp() && !node.votes()) {
            fail(
                    FindingCode.NO_VOTE,
                    node.id(),
                    "is reachable, but does not vote, so it does not count toward quorum",
                    node.isOut() ? null : checkLink(node));
        }
        // The leader does not know an unreachable node's progress, and a different cluster has a different log.
        if (!isInOtherCluster(node) && node.isUp() && node.lag() != null && node.lag() > NodeStatus.LAG_WARNING) {
            warn(FindingCode.LAG, node.id(), node.lag() + " entries behind the leader", null);
        }
        if (node.isBelowDiskReserve()) {
            boolean isLeader = node.id().equals(status.leader());
            Remedy freeSpace = diskSpaceRemedy(node);
            fail(
                    FindingCode.DISK_RESERVE,
                    node.id(),
                    "free disk space is below storage.reserve: "
                            + (isLeader ? "writes are rejected" : "the node cannot accept writes"),
                    isLeader && hasQuorumWithSpace()
                            ? freeSpace.or("or move the leader: raftkvctl leader transfer")
                            : freeSpace);
        } else if (node.diskUsedPercent() != null && node.diskUsedPercent() >= NodeStatus.DISK_WARNING_PERCENT) {
            warn(FindingCode.DISK, node.id(), "disk is " + node.diskUsedPercent() + "% full", null);
        }
    }

    /** If the disk is far from full, the reserve is probably set too high. */
    private static Remedy diskSpaceRemedy(NodeStatus node) {
        Remedy freeSpace = FREE_SPACE.instruct("free disk space");
        if (node.diskUsedPercent() == null || node.diskUsedPercent() >= NodeStatus.DISK_WARNING_PERCENT) {
            return freeSpace;
        }
        return freeSpace.or("or lower the reserve of " + HumanSize.format(node.diskReserveBytes())
                + command(": raftkvctl config apply --node %s --set storage.reserve=SIZE", node.id()));
    }

    private boolean hasQuorumWithSpace() {
        return new Quorum(status.voters())
                .isReachedBy(status.nodes().stream()
                        .filter(node -> node.isAble() && !node.isBelowDiskReserve())
                        .count());
    }

    /** A nonvoter that cannot reach the leader reports that there is none, and no election would help it. */
    private void checkDegraded(NodeStatus node, String reason) {
        if (status.isSpare(node.id())
                && status.hasLeader()
                && node.lacksLeader()
                && !node.answersLeader()
                && !node.isOut()) {
            fail(
                    FindingCode.NODE_DEGRADED,
                    node.id(),
                    "is running, but has no contact with the leader " + status.leader(),
                    checkLink(node));
        } else {
            fail(
                    FindingCode.NODE_DEGRADED,
                    node.id(),
                    reason.isEmpty() ? "reports that it is degraded" : reason,
                    node.isOut() ? RejoinAdvice.of(node.id()) : null);
        }
    }

    static Remedy checkLink(NodeStatus node) {
        return CHECK_NETWORK.instruct("check that the leader can reach this node's Raft address, " + node.address());
    }

    private static Remedy joinRemedy(NodeStatus node) {
        return (node.isOut()
                        ? RejoinAdvice.of(node.id())
                        : JOIN.run(command(
                                "raftkvctl join %s %s",
                                node.id(), Endpoint.parse(node.http()).host())))
                .or("or remove the node from the context: raftkvctl context sync");
    }

    /**
     * Strips the leading node name from a reason. An agent that never reported its ID is named by its address, which
     * the reason repeats.
     */
    private static String withoutName(String id, String reason) {
        return reason.startsWith(id) ? reason.substring(id.length()).replaceFirst("^:? ", "") : reason;
    }

    /** A spare's fault is only a warning, unless there is no leader: its data may then be the best that is left. */
    private void fail(FindingCode code, String node, String evidence, Remedy remedy) {
        boolean minor =
                node != null && status.isSpare(node) && status.hasLeader() && code != FindingCode.STANDALONE_NODE;
        findings.add(new ClusterFinding(
                minor ? FindingSeverity.WARNING : FindingSeverity.FAILURE, code, node, evidence, remedy));
    }

    private void warn(FindingCode code, String node, String evidence, Remedy remedy) {
        findings.add(new ClusterFinding(FindingSeverity.WARNING, code, node, evidence, remedy));
    }
}
