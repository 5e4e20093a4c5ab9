package io.raftkv.ctl.feature.node;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Implements {@code raftkvctl node list}, which lists the nodes with their state and host. */
@Command(
        name = "list",
        description = {
            "List the nodes with their state and host.",
            "Only the agents are queried. To query a node's host as well, use 'raftkvctl node describe'."
        },
        footer = {"raftkvctl node list"})
final class NodeListCommand extends CtlCommand {
    /**
     * One node in the list.
     *
     * @param host the SSH destination, {@code local} for this machine, or {@code null} if the node is not in the
     *     inventory
     */
    private record Row(
            String id, String role, String state, String version, Long lag, String host, String service, String http) {}

    private record Rows(List<Row> nodes) {}

    @Override
    protected ExitCode run(Invocation invocation) {
        Context context = invocation.context();
        ClusterStatus status = invocation.clusterProbe().collect();
        invocation.warnIfContextOutdated();
        List<Row> rows = status.nodes().stream()
                .map(node -> row(node, context.node(node.id())))
                .toList();
        Table table = Table.of(
                Column.left("NODE"),
                Column.left("ROLE"),
                Column.left("STATE"),
                Column.left("VERSION"),
                Column.right("LAG"),
                Column.left("HOST"),
                Column.left("SERVICE"),
                Column.left("HTTP"));
        CommandReport report = CommandReport.of("NodeInventory", new Rows(rows))
                .table(table.withOptionalColumns("SERVICE", "HTTP", "LAG"));
        for (Row row : rows) {
            table.row(
                    row.id(),
                    status.displayRole(row.id(), row.role()),
                    row.state(),
                    row.version(),
                    row.lag(),
                    row.host(),
                    row.service(),
                    row.http());
            report.name(row.id());
        }
        invocation.print(report);
        return ExitCode.OK;
    }

    /** @return the host, or {@code null} if the context does not specify one */
    static String host(NodeEntry entry) {
        return entry.ssh().orElse(entry.isLocal() ? "local" : null);
    }

    private static Row row(NodeStatus node, Optional<NodeEntry> entry) {
        return new Row(
                node.id(),
                node.role(),
                node.state(),
                node.version(),
                node.lag(),
                entry.map(NodeListCommand::host).orElse(null),
                entry.map(NodeEntry::serviceName).orElse(null),
                node.http());
    }
}
