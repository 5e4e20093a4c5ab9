package io.raftkv.ctl.service.rolling;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.QuorumWatch;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.output.CtlException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Checks that a cluster stays available while one node is stopped, restarted, drained or upgraded. */
public final class QuorumSafetyCheck {
    private QuorumSafetyCheck() {}

    /** Returns the reason that the node cannot be taken out of service, or empty if doing so is safe. */
    public static Optional<String> rejectionReason(ClusterStatus status, String node) {
        Optional<NodeStatus> target = status.node(node);
        if (target.isEmpty()) {
            return Optional.of("there is no node '" + node + "'");
        }
        if (!status.hasLeader()) {
            return Optional.of("there is no leader");
        }
        if (!target.get().isVoter()) {
            return Optional.empty();
        }
        Quorum quorum = new Quorum(status.voters());
        long others = status.others(node, NodeStatus::isAble);
        if (!quorum.isReachedBy(others)) {
            return Optional.of("without " + node + " the cluster would lose quorum: it needs " + quorum.majority()
                    + " of its " + status.voters() + (status.voters() == 1 ? " voter" : " voters") + ", and "
                    + (others == 0 ? "none" : "only " + others) + " would be left"
                    + describeUnavailableVoters(status, node));
        }
        return hasNoSuccessor(status, node)
                ? Optional.of("all other voters are drained: without " + node + " no node would serve clients")
                : Optional.empty();
    }

    /** Lists the other voters that do not count toward quorum, with reasons. */
    private static String describeUnavailableVoters(ClusterStatus status, String node) {
        String reasons = status.nodes().stream()
                .filter(each -> each.isVoter() && !each.isAble() && !each.id().equals(node))
                .map(each -> each.id() + " " + reason(each))
                .collect(Collectors.joining(", "));
        return reasons.isEmpty() ? "" : " (" + reasons + ")";
    }

    private static String reason(NodeStatus voter) {
        if (!voter.isUp()) {
            return voter.describeOutage();
        }
        if (!voter.votes()) {
            return "is reachable but does not vote";
        }
        return voter.lag() == null ? "does not report its replication lag" : "is " + voter.lag() + " entries behind";
    }

    /** Returns whether the problem may be temporary, such as an election or followers that lag under heavy writes. */
    public static boolean isTransient(ClusterStatus status, String node) {
        Quorum quorum = new Quorum(status.voters());
        return quorum.isReachedBy(status.others(node, NodeStatus::votes))
                && !(status.hasLeader() && quorum.isReachedBy(status.others(node, NodeStatus::isAble)));
    }

    /** Returns whether no other voter could become the leader. */
    public static boolean hasNoSuccessor(ClusterStatus status, String node) {
        return status.others(node, each -> each.isAble() && !each.isDraining()) == 0;
    }

    /**
     * Requires that the node can be stopped safely, waiting out transient conditions such as an election.
     *
     * @param outageAccepted whether the operator accepted the outage that is unavoidable with one or two voters
     * @param listener receives the reason for waiting
     * @throws CtlException with {@link ExitCode#REFUSED} if the problem persists
     */
    static void require(Cluster cluster, String node, boolean outageAccepted, Consumer<String> listener) {
        QuorumWatch watch = new QuorumWatch(cluster);
        cluster.timeouts()
                .awaitCondition(
                        cluster.timeouts().agreement(),
                        () -> {
                            ClusterStatus status = cluster.status();
                            Optional<String> reason = rejectionReason(status, node)
                                    .filter(message -> !outageAccepted || !isAcceptable(status, node));
                            reason.flatMap(message -> watch.obstacle(status, Set.of(node)))
                                    .ifPresent(cause -> {
                                        throw refusal(node, reason.orElseThrow() + "; " + cause);
                                    });
                            return reason.map(UnmetCondition::new);
                        },
                        listener,
                        message -> refusal(node, message));
    }

    private static CtlException refusal(String node, String reason) {
        return CtlException.refused(node + " was not changed: " + reason, "raftkvctl doctor");
    }

    /**
     * Returns whether an accepted outage may proceed. With two voters, the other voter must be available, because the
     * outcome for this node could not be determined otherwise.
     */
    private static boolean isAcceptable(ClusterStatus status, String node) {
        return status.needs(node)
                && status.hasLeader()
                && status.others(node, NodeStatus::isAble) == status.voters() - 1;
    }
}
