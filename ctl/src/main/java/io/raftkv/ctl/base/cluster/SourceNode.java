package io.raftkv.ctl.base.cluster;

import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.ctl.base.client.RequestSender;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The node to copy data from. Automatic selection uses role and applied index, never the node's name.
 *
 * @param why the reason for the choice, shown to the operator
 */
public record SourceNode(NodeStatus node, String why) {
    /** The default timeout for a node to create a requested snapshot. */
    public static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(10);

    /**
     * Chooses a caught-up spare, or else the follower with the highest applied index, to keep load off the leader. Falls back to the
     * leader.
     *
     * @throws CtlException with {@link ExitCode#NO_LEADER} if nodes respond but there is no leader, so it is unknown
     *     which node has every acknowledged write
     */
    public static SourceNode choose(ClusterStatus status) {
        return tryChoose(status, node -> true).orElseThrow(() -> noSourceError(status));
    }

    private static CtlException noSourceError(ClusterStatus status) {
        Optional<CtlException> denied = status.nodes().stream()
                .filter(node -> node.appliedIndex() == null && node.refusal() != null)
                .map(NodeStatus::refusal)
                .filter(refusal -> refusal.exitCode() == ExitCode.ACCESS_DENIED)
                .findFirst();
        if (denied.isPresent()) {
            return new CtlException(
                    ExitCode.ACCESS_DENIED,
                    "access to the nodes' replication status was denied: " + reasons(status),
                    denied.get().remedy().orElse(null),
                    denied.get());
        }
        if (!status.hasLeader() && status.nodes().stream().anyMatch(NodeStatus::isUp)) {
            return new CtlException(
                    ExitCode.NO_LEADER,
                    "the cluster has no leader, so it is unknown which node has every acknowledged write",
                    "raftkvctl status shows which nodes are down; to use one node's data anyway, specify"
                            + " --node ID (for a backup, also --stale)");
        }
        return CtlException.refused(
                "no suitable source node: " + reasons(status),
                status.nodes().stream()
                        .map(NodeStatus::refusal)
                        .filter(refusal -> refusal != null && RequestSender.isCertificateRejected(refusal))
                        .findFirst()
                        .flatMap(CtlException::remedy)
                        .orElse("raftkvctl status; to choose a node: --node ID"));
    }

    /** Lists each node's address and the reason that the node is unsuitable. */
    private static String reasons(ClusterStatus status) {
        String text = status.nodes().stream()
                .map(node -> reason(node, Objects.toString(node.http(), node.id())))
                .collect(Collectors.joining("; "));
        return text.isEmpty() ? "no nodes are known" : text;
    }

    private static String reason(NodeStatus node, String address) {
        if (node.refusal() != null) {
            String reason = node.refusal().getMessage();
            return reason.contains(address) ? reason : address + ": " + reason;
        }
        if (!node.isUp()) {
            return address + ": " + (node.reasons().isEmpty() ? "no response" : String.join(", ", node.reasons()));
        }
        return address + ": " + (node.lag() == null ? "not caught up" : node.lag() + " entries behind the leader");
    }

    public static boolean existsIn(ClusterStatus status) {
        return tryChoose(status, node -> true).isPresent();
    }

    private static Optional<SourceNode> tryChoose(ClusterStatus status, Predicate<NodeStatus> usable) {
        List<NodeStatus> candidates = status.nodes().stream()
                .filter(node -> node.isUp() && node.appliedIndex() != null)
                .filter(usable)
                .toList();
        Optional<NodeStatus> follower = candidates.stream()
                .filter(node -> !node.id().equals(status.leader()))
                .filter(node -> node.isCaughtUp() && !node.reports(HealthProblem.DISK_STALLED))
                .max(Comparator.comparing((NodeStatus node) -> !node.isBelowDiskReserve())
                        .thenComparing(node -> status.isSpare(node.id()))
                        .thenComparingLong(NodeStatus::appliedIndex));
        if (follower.isPresent()) {
            return Optional.of(new SourceNode(
                    follower.get(),
                    follower.get().role() + ", lag " + follower.get().lag()));
        }
        return candidates.stream()
                .filter(node -> node.id().equals(status.leader()))
                .findFirst()
                .map(node -> new SourceNode(node, "leader; no follower is caught up and reachable"));
    }

    /** Returns the preferred node followed by the fallback nodes, with the leader last. */
    public static List<SourceNode> inPreferenceOrder(ClusterStatus status) {
        List<SourceNode> order = new ArrayList<>();
        Set<String> selected = new HashSet<>();
        Predicate<NodeStatus> unselected = node -> !selected.contains(node.id());
        SourceNode next = choose(status);
        while (next != null) {
            order.add(next);
            selected.add(next.node().id());
            next = tryChoose(status, unselected).orElse(null);
        }
        return order;
    }

    /**
     * Returns the responding nodes by descending applied index, regardless of leadership.
     *
     * @throws CtlException if there are none
     */
    public static List<SourceNode> mostUpToDateFirst(ClusterStatus status) {
        List<SourceNode> order = status.nodes().stream()
                .filter(node -> node.isUp() && node.appliedIndex() != null)
                .sorted(Comparator.comparingLong(NodeStatus::appliedIndex).reversed())
                .map(node -> new SourceNode(node, "up to index " + node.appliedIndex() + ", " + node.role()))
                .toList();
        if (order.isEmpty()) {
            throw noSourceError(status);
        }
        return order;
    }

    /** @throws CtlException if the node is unknown or down */
    public static SourceNode named(ClusterStatus status, String id) {
        NodeStatus node = status.require(id);
        if (!node.isUp()) {
            throw CtlException.refused(
                    id + (node.hasTimedOut() ? " " : " is down: ") + String.join("; ", node.reasons()));
        }
        return new SourceNode(node, "as requested, " + node.role());
    }
}
