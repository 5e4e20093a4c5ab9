package io.raftkv.ctl.base.cluster;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Ends a wait for quorum that cannot succeed without an operator, because too many voters are stopped or their hosts are
 * unreachable. Create one instance for each wait.
 */
public final class QuorumWatch {
    /** The hosts are checked this often within {@link Timeouts#agreement}, so a brief outage does not end the wait. */
    private static final int CHECKS_PER_TIMEOUT = 6;

    private final Cluster cluster;
    private Deadline nextCheck;

    public QuorumWatch(Cluster cluster) {
        this.cluster = cluster;
    }

    /** @throws CtlException if there is no leader, and the remaining voters cannot elect one */
    public void requireLeaderPossible(ClusterStatus status) {
        if (status.hasLeader()) {
            nextCheck = null;
            return;
        }
        obstacle(status, Set.of()).ifPresent(cause -> {
            throw new CtlException(ExitCode.NO_LEADER, "the cluster has lost quorum: " + cause, "raftkvctl doctor");
        });
    }

    /**
     * Returns why the voters will not form a quorum, or empty if they still may.
     *
     * @param excluded the voters that the caller wants to stop
     */
    public Optional<String> obstacle(ClusterStatus status, Set<String> excluded) {
        boolean due = nextCheck != null && nextCheck.isExpired();
        if (due || nextCheck == null) {
            nextCheck = Deadline.in(cluster.timeouts().agreement().dividedBy(CHECKS_PER_TIMEOUT));
        }
        if (!due) {
            return Optional.empty();
        }
        List<NodeStatus> voters = status.members().stream()
                .filter(node -> node.isVoter() && !excluded.contains(node.id()))
                .toList();
        List<String> outages = voters.stream()
                .filter(node -> !node.isUp())
                .flatMap(node -> outage(node.id()).stream())
                .toList();
        return outages.isEmpty() || new Quorum(status.voters()).isReachedBy(voters.size() - outages.size())
                ? Optional.empty()
                : Optional.of(String.join(", and ", outages));
    }

    /** Returns empty if the node may be starting, or if its state is unknown. */
    private Optional<String> outage(String id) {
        try {
            return cluster.node(id).service().status().isDown()
                    ? Optional.of(id + "'s service is stopped")
                    : Optional.empty();
        } catch (CtlException e) {
            return e instanceof HostException host && host.problem() == HostProblem.HOST_UNREACHABLE
                    ? Optional.of(id + "'s host is unreachable")
                    : Optional.empty();
        }
    }
}
