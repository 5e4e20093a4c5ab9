package io.raftkv.ctl.base.cluster;

import static io.raftkv.util.ShellCommand.command;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.Placement;
import io.raftkv.ctl.base.client.OtherClusterException;
import io.raftkv.ctl.base.client.TlsSetupException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A point-in-time view of a cluster, as reported by its nodes.
 *
 * @param name the context's name
 * @param clusterId {@code null} if no node reported it
 * @param leader the leader's node ID, or "" if there is none
 * @param voters the number of configured voters
 * @param tolerates how many more {@link NodeStatus#isAble working} voters can fail before writes stop; negative if too
 *     many have already failed
 * @param nodes the members, and any other nodes in the context that the cluster has not removed
 * @param placement {@code null} if the cluster has no spares, zones or related settings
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
        List<ClusterFinding> findings,
        @JsonIgnore ContextDrift drift,
        Placement placement) {
    public ClusterStatus {
        nodes = List.copyOf(nodes);
        findings = List.copyOf(findings);
    }

    /** Returns a node's disk reserve. A node that does not report it is assumed to have the leader's. */
    public long diskReserveBytes(String id) {
        return node(id).map(NodeStatus::diskReserveBytes)
                .or(() -> node(leader).map(NodeStatus::diskReserveBytes))
                .orElse(0L);
    }

    public ClusterStatus withFindings(List<ClusterFinding> others) {
        return new ClusterStatus(
                name, clusterId, epoch, verdict, leader, term, voters, tolerates, nodes, others, drift, placement);
    }

    public Placement placementOrDefault() {
        return placement == null ? Placement.NONE : placement;
    }

    public boolean isSpare(String id) {
        return placementOrDefault().spares().contains(id);
    }

    public boolean isVoter(String id) {
        return node(id).filter(NodeStatus::isVoter).isPresent();
    }

    /** Returns false for an unknown node. */
    public boolean isUp(String id) {
        return node(id).filter(NodeStatus::isUp).isPresent();
    }

    /** Returns the node's role for display. The JSON output calls a spare a learner, like any other nonvoter. */
    public String displayRole(String id, String role) {
        return isSpare(id) ? "spare" : role;
    }

    /** Returns the advice to replace a node with a new host in the same zone. */
    public Remedy replacement(String id) {
        String zone = placementOrDefault().zones().get(id);
        return ActionKind.REPLACE.on(id, zone == null ? "" : command(" --zone %s", zone));
    }

    /** Returns a node by ID. Includes removed nodes, because an operator may still stop or inspect them. */
    public Optional<NodeStatus> node(String id) {
        return Stream.concat(nodes.stream(), drift.removed().stream().map(FormerMember::node))
                .filter(node -> node.id().equals(id))
                .findFirst();
    }

    /** Returns the members, excluding agents that respond but are not listed by the cluster. */
    public List<NodeStatus> members() {
        return nodes.stream().filter(NodeStatus::isMember).toList();
    }

    public List<String> memberIds() {
        return members().stream().map(NodeStatus::id).toList();
    }

    public List<String> voterIds() {
        return nodes.stream().filter(NodeStatus::isVoter).map(NodeStatus::id).toList();
    }

    public Optional<NodeStatus> member(String id) {
        return node(id).filter(NodeStatus::isMember);
    }

    /**
     * Returns the node with the given ID.
     *
     * @throws CtlException if there is none; the error lists the known nodes
     */
    public NodeStatus require(String id) {
        return node(id).orElseThrow(() -> CtlException.notFound(
                "there is no node '" + id + "'",
                "known nodes: "
                        + String.join(", ", nodes.stream().map(NodeStatus::id).toList())));
    }

    /**
     * Returns whether the leader itself confirms its role, because followers briefly keep reporting a leader that has
     * just failed.
     */
    public boolean hasLeader() {
        return node(leader).filter(NodeStatus::leads).isPresent();
    }

    /** Returns the leader, which is the only node whose state is known to be current. */
    public NodeStatus requireLeader() {
        if (!hasLeader()) {
            throw new CtlException(ExitCode.NO_LEADER, "no leader of " + name + " responds", "raftkvctl status");
        }
        return require(leader);
    }

    /** Returns whether the others still follow this node although it does not respond, and could elect its successor. */
    public boolean isUnresponsiveLeader(String id) {
        return leader.equals(id)
                && !isUp(id)
                && new Quorum(voters)
                        .isReachedBy(others(id, node -> node.votes() && node.replicates() && !node.isDraining()));
    }

    /** Returns whether there is a leader that can write to its log. */
    public boolean hasWorkingLeader() {
        return hasLeader() && require(leader).replicates();
    }

    /**
     * Returns whether the cluster is known to have no quorum without this node, even if all other voters are healthy.
     */
    @JsonIgnore
    public boolean needs(String id) {
        return isVoter(id) && !new Quorum(voters).isReachedBy(voters - 1);
    }

    /** @throws CtlException if the node's inventory entry may lead to a host on which the node no longer runs */
    public void requireCurrentHost(String id) {
        Optional<String> address = node(id).filter(node -> !node.isMember()).map(NodeStatus::http);
        for (NodeStatus member : members()) {
            if (address.isPresent() && address.get().equals(member.http())) {
                throw CtlException.refused(
                        id + " is not a member, and its address now belongs to " + member.id(),
                        ContextDrift.remedy(name));
            }
        }
        if (drift.hasMoved(id)) {
            throw CtlException.refused(
                    id + " is not reachable at its address in context " + name
                            + ", so the node may have moved to another host",
                    ContextDrift.remedy(name));
        }
    }

    /** Returns a caught-up nonvoter that could replace a voter, preferably a spare that keeps the voters spread over zones. */
    public Optional<NodeStatus> standby() {
        return members().stream()
                .filter(node -> !node.isVoter() && node.state().equals("up") && node.replicates() && node.isCaughtUp())
                .min(Comparator.comparing((NodeStatus node) -> !isSpare(node.id()))
                        .thenComparingLong(this::workingVotersInZoneOf));
    }

    private long workingVotersInZoneOf(NodeStatus node) {
        Map<String, String> zones = placementOrDefault().zones();
        return nodes.stream()
                .filter(voter -> voter.isAble() && Objects.equals(zones.get(voter.id()), zones.get(node.id())))
                .count();
    }

    /** Returns whether the cluster continues without all queried nodes, so that its state is unknown. */
    public boolean hasOnlyFormerMembers() {
        return nodes.stream()
                .allMatch(node -> node.reports(HealthProblem.SUPERSEDED) || node.reports(HealthProblem.REMOVED));
    }

    /** Returns the responding member that has the most recent cluster records. */
    public Optional<NodeStatus> freshestMember() {
        return members().stream()
                .filter(NodeStatus::isUp)
                .max(Comparator.comparing((NodeStatus node) -> node.id().equals(leader))
                        .thenComparing(node -> Objects.requireNonNullElse(node.appliedIndex(), 0L)));
    }

    /** Returns whether the node has restarted, and cannot apply the log after its snapshot until there is a leader. */
    boolean hasOnlyItsSnapshot(NodeStatus node) {
        return !hasLeader()
                && node.appliedIndex() != null
                && node.snapshotIndex() != null
                && node.appliedIndex() <= node.snapshotIndex();
    }

    /** Counts the other nodes that match the predicate. */
    public long others(String id, Predicate<NodeStatus> filter) {
        return nodes.stream()
                .filter(node -> !node.id().equals(id) && filter.test(node))
                .count();
    }

    /**
     * Returns whether no member is awaiting promotion to voter. Until then, the cluster tolerates fewer failures than
     * intended.
     */
    @JsonIgnore
    public boolean isSettled() {
        return nodes.stream().noneMatch(NodeStatus::isChanging)
                && placementOrDefault().unfinishedSwap().isEmpty();
    }

    /**
     * Returns whether every member is up, follows the leader and lags by at most {@code lagMax} entries, and none is
     * awaiting promotion.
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

    /** Throws if agents respond, but none belongs to the context's cluster, or if a local TLS file is unusable. */
    public void requireOwnCluster() {
        rethrow(OtherClusterException.class);
        requireUsableTlsFiles();
    }

    public void requireUsableTlsFiles() {
        rethrow(TlsSetupException.class);
    }

    private void rethrow(Class<? extends CtlException> kind) {
        for (NodeStatus node : nodes) {
            if (kind.isInstance(node.refusal())) {
                throw node.refusal();
            }
        }
    }
}
