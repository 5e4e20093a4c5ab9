package io.raftkv.ctl.feature.node;

import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.config.NodeStartupConfig;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl node restart}, which restarts one node or all nodes in turn. */
@Command(
        name = "restart",
        description = {
            "Restart one node, or perform a rolling restart of all nodes.",
            "Each node lets its clients move to the others, restarts, and must catch up before the next node is restarted."
                    + " The leader is restarted last.",
            "If the command is interrupted, continue with 'raftkvctl op resume' or roll back with 'raftkvctl op"
                    + " abort'.",
            "With three or more voters, the command exits with code 6 if a restart would cause an outage. With one"
                    + " or two voters, an outage is unavoidable, and you confirm it by typing the context's name."
        },
        footer = {"raftkvctl node restart node2", "raftkvctl node restart --all"})
final class NodeRestartCommand extends ChangeCommand {
    @Parameters(paramLabel = "ID", arity = "0..1", description = "Node ID.")
    private String id;

    @Option(names = "--all", description = "Restart all nodes: first the followers, then the leader.")
    private boolean all;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        if (all == (id != null)) {
            throw CtlException.usage("specify a node ID or --all");
        }
        ClusterStatus status = invocation.clusterProbe().collect();
        List<String> ids = RollingUpdatePlan.selectNodes(invocation.output(), status, all ? List.of() : List.of(id));
        RollingUpdatePlan rolling = RollingUpdatePlan.plan(invocation.cluster(), status, ids);
        ConnectedCluster cluster = invocation.cluster();
        // A running node does not notice that its configuration or TLS files have become unusable.
        for (String each : ids) {
            NodeStartupConfig.of(cluster, cluster.entry(each))
                    .requireValid(cluster, !status.require(each).replicates());
        }
        return Change.rolling(invocation, new RollingRestartOperation(invocation), rolling);
    }
}
