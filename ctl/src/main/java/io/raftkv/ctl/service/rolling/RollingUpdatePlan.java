package io.raftkv.ctl.service.rolling;

import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The journaled parameters of a rolling restart, upgrade or configuration change, which updates one node at a time
 * while the cluster keeps serving. A {@link NodeUpdate} defines the change itself.
 *
 * @param cluster the context name
 * @param epoch the cluster's epoch at the start; a node that returns with another epoch no longer belongs to the
 *     cluster
 * @param outageAccepted whether the operator accepted the outage of a cluster with one or two voters
 * @param nodes the nodes, in update order
 */
public record RollingUpdatePlan(
        String cluster, String clusterId, long epoch, boolean outageAccepted, List<RollingUpdateTarget> nodes)
        implements RolloutParameters {
    public RollingUpdatePlan {
        nodes = List.copyOf(nodes);
    }

    @Override
    public RollingUpdatePlan rolling() {
        return this;
    }

    /**
     * Plans an update of the given nodes from the cluster's current status.
     *
     * @throws CtlException if a node cannot be stopped safely
     */
    public static RollingUpdatePlan plan(ConnectedCluster cluster, ClusterStatus status, List<String> ids) {
        if (status.clusterId() == null || !status.hasLeader()) {
            throw noLeaderError(status);
        }
        ids.forEach(id -> cluster.node(id).service()); // fail early if any node is missing from the inventory
        ids.forEach(status::requireCurrentHost);
        RestartSafetyCheck.require(cluster, status, ids);
        List<RollingUpdateTarget> nodes = order(status, ids).stream()
                .map(node -> RestartTracker.withServiceState(cluster, node))
                .toList();
        boolean outage = ids.stream().anyMatch(status::needs);
        if (!outage) {
            requireQuorumThroughout(status, nodes);
        }
        return new RollingUpdatePlan(status.name(), status.clusterId(), status.epoch(), outage, nodes);
    }

    /**
     * Checks that the first node can be stopped now, and that no later node is blocked by voters that are down and that
     * the update does not start.
     */
    static void requireQuorumThroughout(ClusterStatus status, List<RollingUpdateTarget> nodes) {
        List<String> ids = nodes.stream().map(RollingUpdateTarget::id).toList();
        for (RollingUpdateTarget node : nodes) {
            long available =
                    status.others(node.id(), other -> other.isVoter() && (other.isUp() || ids.contains(other.id())));
            boolean decidedNow = node.equals(nodes.get(0)) || !new Quorum(status.voters()).isReachedBy(available);
            if (decidedNow && (node.bootId() != null || node.hung())) {
                QuorumSafetyCheck.rejectionReason(status, node.id()).ifPresent(refusal -> {
                    throw CtlException.refused(refusal, "raftkvctl doctor");
                });
            }
        }
    }

    private static CtlException noLeaderError(ClusterStatus status) {
        String context = status.name();
        List<String> unreachable = status.nodes().stream()
                .filter(node -> !node.isUp())
                .map(node -> node.id() + ": " + String.join(", ", node.reasons()))
                .toList();
        return CtlException.refused(
                unreachable.isEmpty()
                        ? context + " has no leader: a restarted node would not be able to serve"
                        : context + " has no reachable leader, so a restarted node would not be able to serve. "
                                + String.join("; ", unreachable),
                "raftkvctl status; without a leader, use raftkvctl node stop and raftkvctl node start (runbook"
                        + " page restart)");
    }

    /** @throws CtlException if a node is not a member or does not report its boot ID */
    static List<RollingUpdateTarget> order(ClusterStatus status, List<String> ids) {
        return ids.stream()
                .map(status::require)
                .map(node -> member(status, node))
                .sorted(Comparator.comparingInt(RollingUpdateTarget::rank).thenComparing(RollingUpdateTarget::id))
                .toList();
    }

    private static RollingUpdateTarget member(ClusterStatus status, NodeStatus node) {
        if (node.suffrage() == null) {
            throw CtlException.refused(
                    node.id() + " is not a member of the cluster, according to its agents", "raftkvctl doctor");
        }
        if (node.isUp() && node.bootId() == null) {
            throw CtlException.refused(
                    node.id() + " does not report its boot ID, which is needed to detect a restart",
                    "use a token that may read /stats: --token-file FILE");
        }
        return new RollingUpdateTarget(
                node.id(), node.bootId(), node.isVoter(), node.id().equals(status.leader()), node.isHung());
    }

    /**
     * Returns the requested node IDs, or all member IDs if none were requested. In the latter case, nonmembers are
     * skipped with a warning.
     */
    public static List<String> selectNodes(Output output, ClusterStatus status, List<String> only) {
        only.forEach(status::require);
        if (status.verdict() == ClusterVerdict.UNREACHABLE) {
            throw noLeaderError(status);
        }
        only.stream().filter(status.drift()::isRemoved).findFirst().ifPresent(id -> {
            throw CtlException.refused(id + " was removed from the cluster", ContextDrift.remedy(status.name()));
        });
        List<String> ids = new ArrayList<>();
        for (NodeStatus node : status.nodes()) {
            if (only.isEmpty() && node.suffrage() == null) {
                if (!status.hasLeader()) { // only a leader knows that the node is not a member
                    throw noLeaderError(status);
                }
                output.warn(node.id() + " is not a member of the cluster and is skipped");
            } else if (only.isEmpty() || only.contains(node.id())) {
                ids.add(node.id());
            }
        }
        return ids;
    }

    /** Returns another administrator's plan for this user's context. An outage is accepted only if it is unavoidable. */
    public RollingUpdatePlan adopt(RecordCheck check, ClusterStatus status) {
        ids().forEach(check::entry);
        ids().forEach(status::requireCurrentHost);
        int voters =
                status.voters() > 0 ? status.voters() : check.context().nodes().size();
        check.require(!outageAccepted || new Quorum(voters).faultTolerance() == 0, "an accepted outage");
        return new RollingUpdatePlan(check.context().name(), check.word(clusterId), epoch, outageAccepted, nodes);
    }

    /** Returns the nodes whose hosts keep the record, because the update runs without the operation lease. */
    public List<String> recordingNodes() {
        return outageAccepted ? ids() : List.of();
    }

    /** Returns the node IDs in update order. */
    public List<String> ids() {
        return nodes.stream().map(RollingUpdateTarget::id).toList();
    }

    /** Returns one step for each node. */
    public List<Step> steps(Cluster live, NodeUpdate edit) {
        List<RestartTracker> trackers = nodes.stream()
                .map(node -> new RestartTracker(live, clusterId, epoch, node))
                .toList();
        List<Step> steps = new ArrayList<>();
        Set<String> updated = new HashSet<>();
        for (int i = 0; i < trackers.size(); i++) {
            RollingUpdateTarget node = nodes.get(i);
            steps.add(new RollingUpdateStep(
                    node.id() + ": " + (node.led() ? "hand leadership over, " : "") + edit.stepName(node),
                    node.id() + ": " + (node.led() ? "transfer leadership, " : "") + edit.description(node),
                    live,
                    trackers.get(i),
                    trackers.subList(i + 1, trackers.size()),
                    Set.copyOf(updated),
                    edit,
                    outageAccepted));
            updated.add(node.id());
        }
        return steps;
    }

    public List<String> consequences(NodeUpdate edit) {
        return consequences(edit.observationPeriod());
    }

    /** @param observationPeriod see {@link NodeUpdate#observationPeriod} */
    public List<String> consequences(Duration observationPeriod) {
        List<String> lines = new ArrayList<>();
        if (outageAccepted) {
            lines.add("OUTAGE: " + cluster
                    + " has too few voters to keep quorum during a restart; while a voter is down, writes fail"
                    + " and only stale reads succeed");
        } else {
            lines.add("the other nodes keep serving; this is checked before each restart");
            lines.add("writes pause for a moment while leadership is transferred");
        }
        if (!observationPeriod.isZero()) {
            lines.add("each node must stay healthy for " + HumanDuration.format(observationPeriod)
                    + " before the next node is changed");
            lines.add("if a node is unhealthy, it is rolled back and the operation stops");
        }
        return lines;
    }

    /**
     * Returns the steps that need the lease. None do during an accepted outage, because the lease cannot be verified
     * without a leader.
     */
    public LeasePolicy lease() {
        return new LeasePolicy(step -> !outageAccepted, true, true);
    }
}
