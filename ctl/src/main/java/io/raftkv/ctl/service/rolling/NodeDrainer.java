package io.raftkv.ctl.service.rolling;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.DrainResponse;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.output.CtlException;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Takes a node out of service. Leadership is transferred first, while the node still serves, so that clients wait only
 * for one short election. The node is then marked not ready, and in-flight requests are allowed to finish.
 */
public final class NodeDrainer {
    private final Cluster cluster;
    private final String node;
    private final Set<String> preferredSuccessors;

    /** @param preferredSuccessors the preferred next leaders, if eligible; ties go to the longest uptime */
    public NodeDrainer(Cluster cluster, String node, Set<String> preferredSuccessors) {
        this.cluster = cluster;
        this.node = node;
        this.preferredSuccessors = Set.copyOf(preferredSuccessors);
    }

    /**
     * Drains the node and waits for completion. The node remains the leader if no other node can take over.
     *
     * @param listener receives progress messages
     * @throws CtlException with {@link ExitCode#TIMEOUT} if requests do not finish or leadership does not move; the
     *     node stays drained
     */
    public DrainResponse run(Consumer<String> listener) {
        Deadline deadline = Deadline.in(cluster.timeouts().stop());
        while (true) {
            Optional<String> successor = transferLeadership(listener);
            DrainResponse response =
                    cluster.node(node).drain(deadline.remaining(), now -> listener.accept(describeRemaining(now)));
            // An isolated node knows no leader, even if the other members have one.
            String leader = response.leader().isEmpty() ? cluster.status().leader() : response.leader();
            boolean leadershipMoved = !leader.isEmpty() && !leader.equals(node);
            if (response.status().equals(DrainResponse.DRAINED) && (leadershipMoved || successor.isEmpty())) {
                return response;
            }
            listener.accept(describeRemaining(response));
            if (deadline.isExpired()) {
                throw CtlException.timeout(
                        node + " is drained, but some work did not finish in time: " + describeRemaining(response),
                        command("raftkvctl node drain %s to keep waiting, or raftkvctl node undrain %s", node, node));
            }
            deadline.pause(cluster.timeouts().pollInterval());
        }
    }

    /**
     * Transfers leadership without a drain. It gives up after the stop timeout, because a stopping agent tries again.
     *
     * @param afterAttempt may wait, during which the node can be elected again
     */
    void moveLeadership(Consumer<String> listener, Runnable afterAttempt) {
        Deadline deadline = Deadline.in(cluster.timeouts().stop());
        while (true) {
            Optional<String> successor = transferLeadership(listener);
            afterAttempt.run();
            if (successor.isEmpty() || !cluster.status().leader().equals(node) || deadline.isExpired()) {
                return;
            }
            deadline.pause(cluster.timeouts().pollInterval());
        }
    }

    /** @return the new or intended leader, or empty if there is no candidate */
    private Optional<String> transferLeadership(Consumer<String> listener) {
        ClusterStatus status = cluster.status();
        if (!status.leader().equals(node)) {
            return Optional.of(status.leader());
        }
        Optional<String> successor = successor(status);
        successor.ifPresent(next -> {
            listener.accept("transferring leadership to " + next);
            try {
                cluster.transferLeadership(next);
            } catch (CtlException e) {
                if (e.exitCode() == ExitCode.LOCKED || e.exitCode() == ExitCode.ACCESS_DENIED) {
                    throw e;
                }
                listener.accept("leadership could not be transferred yet: " + e.getMessage());
            }
        });
        return successor;
    }

    private Optional<String> successor(ClusterStatus status) {
        return status.nodes().stream()
                .filter(each -> !each.id().equals(node) && each.votes() && !each.isDraining())
                .min(Comparator.<NodeStatus, Boolean>comparing(
                                each -> each.state().equals("degraded"))
                        .thenComparing(each -> !each.isCaughtUp())
                        .thenComparing(each -> !preferredSuccessors.contains(each.id()))
                        .thenComparing(NodeDrainer::warmUpScore, Comparator.reverseOrder())
                        .thenComparing(each -> each.lag() == null ? Long.MAX_VALUE : each.lag()))
                .map(NodeStatus::id);
    }

    /** Ranks caught-up nodes by uptime, because a JVM is slow until its code is JIT-compiled. */
    private static long warmUpScore(NodeStatus node) {
        return node.isCaughtUp() && node.uptimeSeconds() != null ? node.uptimeSeconds() : 0;
    }

    /** Describes the remaining work, such as {@code 3 requests in progress, node1 is the leader}. */
    public static String describeRemaining(DrainResponse drain) {
        String requests = drain.inFlight() + (drain.inFlight() == 1 ? " request" : " requests") + " in progress";
        return requests + ", " + (drain.leader().isEmpty() ? "no leader" : drain.leader() + " is the leader");
    }
}
