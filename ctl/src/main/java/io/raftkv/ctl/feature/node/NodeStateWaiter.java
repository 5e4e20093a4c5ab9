package io.raftkv.ctl.feature.node;

import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.Invocation;
import java.time.Duration;
import java.util.function.Predicate;

/** Waits for the cluster to reach the expected state after a node is started or stopped. */
final class NodeStateWaiter {

    private final Invocation invocation;
    private final Deadline deadline;
    private final Duration timeout;

    private record NodeChangeResult(String node, String service, String agent) {}

    /** @param defaultTimeout the timeout to use if the user does not specify one */
    NodeStateWaiter(Invocation invocation, Duration defaultTimeout) {
        this.invocation = invocation;
        this.timeout = invocation.timeoutOr(defaultTimeout);
        this.deadline = Deadline.in(timeout);
    }

    /** Registers the Ctrl-C message until the result is closed. Both start and stop are safe to repeat. */
    InterruptHook interruption() {
        return InterruptHook.withMessage(
                invocation.output(),
                () -> "interrupted: the change continues in the background; to wait for it, run the same"
                        + " command again");
    }

    Duration timeout() {
        return timeout;
    }

    Duration remaining() {
        return deadline.remaining();
    }

    /**
     * @param description the condition, for the progress display
     * @param timeoutMessage the error message on timeout
     * @return the status in which {@code condition} holds
     */
    ClusterStatus await(String description, String timeoutMessage, Predicate<ClusterStatus> condition, String remedy) {
        Cluster cluster = invocation.cluster();
        try (ProgressBar progress = invocation.output().waiting("waiting for " + description)) {
            return cluster.requireStatus(
                    deadline.remaining(),
                    status -> {
                        progress.note(status.verdict().toString());
                        return condition.test(status);
                    },
                    () -> CtlException.timeout(timeoutMessage + " within " + HumanDuration.format(timeout), remedy));
        }
    }

    CommandReport report(ClusterStatus clusterStatus, String id, ServiceStatus status) {
        NodeStatus node = clusterStatus.node(id).orElseThrow();
        return CommandReport.of(
                        "NodeChange", new NodeChangeResult(id, status.state().label(), node.state()))
                .line(id, "  service " + status.state().label(), "  agent " + node.state(), role(node))
                .name(id);
    }

    private static String role(NodeStatus node) {
        return node.isUp() ? "  " + node.role() : "";
    }
}
