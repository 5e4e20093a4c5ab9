package io.raftkv.ctl.feature.node;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code raftkvctl node undrain}. It cannot reduce availability, so it does not take the operation lease.
 */
@Command(
        name = "undrain",
        description = {
            "Return a drained node to service, and wait until it is ready.",
            "Exits with code 8 if the node is not ready within --timeout (default: 1m)."
        },
        footer = {"raftkvctl node undrain node2"})
final class NodeUndrainCommand extends SetupCommand {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Parameters(paramLabel = "ID", description = "Node ID.")
    private String id;

    private record UndrainResult(String nodeId, String status) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        Cluster cluster = invocation.cluster();
        ClusterStatus clusterStatus = cluster.status();
        NodeStatus node = clusterStatus.require(id);
        if (node.hasTimedOut()) {
            throw CtlException.refused(id + " " + node.describeOutage(), "raftkvctl status");
        }
        if (!node.isUp()) {
            throw CtlException.refused(
                    id + " is down. It will serve clients once it is started, because a restart clears" + " the drain",
                    command("raftkvctl node start %s", id));
        }
        boolean serving = Boolean.FALSE.equals(node.draining()); // null if the node has not reported it
        if (serving) {
            invocation.info(id + " is not drained");
        }
        Plan plan = new Plan(
                "Undrain " + id + " of " + invocation.context().name(),
                List.of(id + ": accept client requests", "wait until it is ready"),
                List.of());
        return Change.of(invocation, plan.unless(serving), Consent.NOT_NEEDED, () -> {
            if (!serving) {
                cluster.node(id).undrain();
            }
            awaitReady(invocation, cluster);
            return CommandReport.of("NodeUndrain", new UndrainResult(id, "serving"))
                    .line(id, "  serving")
                    .name(id);
        });
    }

    private void awaitReady(Invocation invocation, Cluster cluster) {
        Duration timeout = invocation.timeoutOr(TIMEOUT);
        try (ProgressBar progress = invocation.output().waiting("waiting for " + id + " to be ready")) {
            cluster.timeouts()
                    .awaitCondition(
                            timeout,
                            () -> cluster.node(id).isReady() ? Optional.empty() : Optional.of(new UnmetCondition("")),
                            reason -> progress.tick(),
                            reason -> CtlException.timeout(
                                    id + " is no longer drained, but was not ready within "
                                            + HumanDuration.format(timeout),
                                    command("raftkvctl node describe %s", id)));
        }
    }
}
