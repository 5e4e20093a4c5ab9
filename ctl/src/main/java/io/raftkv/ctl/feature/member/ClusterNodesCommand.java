package io.raftkv.ctl.feature.member;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import picocli.CommandLine.Command;

/** Implements {@code raftkvctl cluster nodes}, which lists the members in the Raft configuration. */
@Command(
        name = "nodes",
        description = "List the members in the Raft configuration, as reported by one node.",
        footer = {"raftkvctl cluster nodes"})
class ClusterNodesCommand extends CtlCommand {
    @Override
    protected ExitCode run(Invocation invocation) {
        NodesResponse nodes = invocation.client().nodes();
        Table table = Table.of(
                Column.left("ID"),
                Column.left("SUFFRAGE"),
                Column.left("ROLE"),
                Column.left("STATUS"),
                Column.left("ADDRESS"),
                Column.left("HTTP"),
                Column.right("LAG"),
                Column.left("VERSION").wide(),
                Column.right("MATCH").wide());
        CommandReport report = CommandReport.of("NodeList", nodes).table(table.withOptionalColumns("HTTP", "ADDRESS"));
        for (NodeView node : nodes.nodes()) {
            table.row(
                    node.id(),
                    node.suffrage(),
                    node.role(),
                    node.status(),
                    node.address(),
                    node.http(),
                    node.lag(),
                    node.version(),
                    node.matchIndex());
            report.name(node.id());
        }
        invocation.print(report);
        return ExitCode.OK;
    }
}
