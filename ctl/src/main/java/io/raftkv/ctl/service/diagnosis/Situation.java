package io.raftkv.ctl.service.diagnosis;

import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The facts that determine whether a remedy can work.
 *
 * @param hosts the access to each host in the inventory, by node ID
 */
public record Situation(ClusterStatus status, Map<String, HostAccess> hosts, List<UnfinishedOperation> operations) {
    HostAccess access(String node) {
        return hosts.getOrDefault(node, HostAccess.NOT_CONFIGURED);
    }

    /** Returns the nodes that are down and whose hosts respond to neither this machine nor the leader. */
    public List<String> unreachableHosts() {
        return status.nodes().stream()
                .filter(NodeStatus::hasId)
                .filter(this::isHostUnreachable)
                .map(NodeStatus::id)
                .toList();
    }

    /** Returns whether no host responds, which may also mean that the context or this machine's network is at fault. */
    public boolean isEveryHostUnreachable() {
        return status.nodes().stream().allMatch(this::isHostUnreachable);
    }

    boolean isHostUnreachable(NodeStatus node) {
        if (node.isUp() || node.hasRejectedProbe() || isReachedByMembers(node)) {
            return false;
        }
        return switch (access(node.id())) {
            case UNREACHABLE -> true;
            case AVAILABLE, FAILED -> false;
            case NOT_CONFIGURED, NOT_CHECKED -> node.isHostSilent();
        };
    }

    /** Returns whether the leader reaches the node, or the node is the leader that the other members follow. */
    boolean isReachedByMembers(NodeStatus node) {
        return (status.hasLeader() && node.answersLeader()) || status.isUnresponsiveLeader(node.id());
    }

    /** Returns whether the other voters could form a quorum. All nodes count while the membership is unknown. */
    public boolean allowsQuorumWithout(Collection<String> ids) {
        List<NodeStatus> voters = status.nodes().stream()
                .filter(node -> status.voters() == 0 ? node.hasId() : node.isVoter())
                .toList();
        return new Quorum(voters.size())
                .isReachedBy(
                        voters.stream().filter(node -> !ids.contains(node.id())).count());
    }
}
