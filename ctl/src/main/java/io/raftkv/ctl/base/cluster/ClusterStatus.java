package io.raftkv.ctl.base.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A cluster at one moment, as far as its nodes told.
 *
 * @param name of the context
 * @param clusterId {@code null} when no node told it
 * @param leader node id, "" when there is none
 * @param voters in the configuration
 * @param tolerates voters that may still fail before writes stop, of those that are {@link NodeStatus#isAble able} to
 *     go on; negative when too many already have
 */
public record ClusterStatus(
        String name,
        String clusterId,
        Long epoch,
        ClusterVerdict verdict,
        String leader,
        Long term,
        int voters,
        int tolerates,
        List<NodeStatus> nodes,
        List<ClusterFinding> findings) {
    public ClusterStatus {
        nodes = List.copyOf(nodes);
        findings = List.copyOf(findings);
    }

    public ClusterStatus withFindings(List<ClusterFinding> others) {
        return new ClusterStatus(name, clusterId, epoch, verdict, leader, term, voters, tolerates, nodes, others);
    }

    public Optional<NodeStatus> node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }

    /** Without agents that answer, and that the cluster does not list. */
    public List<NodeStatus> members() {
        return nodes.stream().filter(NodeStatus::isMember).toList();
    }

    public Optional<NodeStatus> member(String id) {
        return node(id).filter(NodeStatus::isMember);
    }

    /** @throws CtlException when there is no such node, naming those that there are */
    public NodeStatus require(String id) {
        return node(id).orElseThrow(() -> new CtlException(
                ExitCode.NOT_FOUND,
                "there is no node '" + id + "'",
                "known nodes: "
                        + String.join(", ", nodes.stream().map(NodeStatus::id).toList())));
    }

    /** Whether a node leads and says so itself: followers name a leader that has just died for a moment longer. */
    public boolean hasLeader() {
        return node(leader).filter(NodeStatus::leads).isPresent();
    }

    /** Whether it is known that the cluster cannot decide anything without this node, with all others at their best. */
    @JsonIgnore
    public boolean needs(String id) {
        return node(id).filter(NodeStatus::isVoter).isPresent() && !new Quorum(voters).isReachedBy(voters - 1);
    }

    /** Voters besides this node that count in this question. */
    public long others(String id, Predicate<NodeStatus> filter) {
        return nodes.stream()
                .filter(node -> !node.id().equals(id) && filter.test(node))
                .count();
    }

    /**
     * Whether no member is still waiting for its vote: until then, the cluster tolerates fewer failures than it should.
     */
    @JsonIgnore
    public boolean isSettled() {
        return nodes.stream().noneMatch(NodeStatus::isChanging);
    }

    /**
     * Whether every member is up, follows the leader and is at most {@code lagMax} entries behind it, and none waits for
     * its vote.
     */
    public boolean isCaughtUp(long lagMax) {
        return hasLeader()
                && isSettled()
                && nodes.stream()
                        .allMatch(node -> node.isUp()
                                && node.answersLeader()
                                && !node.lacksLeader()
                                && (node.id().equals(leader) || (node.lag() != null && node.lag() <= lagMax)));
    }
}
