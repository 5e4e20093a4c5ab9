package io.raftkv.ctl.node;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.cluster.NodeStatus;
import io.raftkv.ctl.context.Context;
import io.raftkv.ctl.context.NodeEntry;
import io.raftkv.ctl.hosts.Service.ServiceStatus;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.HumanDuration;
import io.raftkv.ctl.output.HumanSize;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.output.Report.Table;
import io.raftkv.ctl.output.Report.Table.Column;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftkvctl node list}. */
@Command(
        name = "list",
        description = {
            "List the nodes with their state and host.",
            "Only the agents are queried. To query a node's host as well, use 'raftkvctl node describe'."
        },
        footer = {"raftkvctl node list"})
final class NodeListCommand extends CtlCommand {
    /** @param host as ssh takes it; {@code local} for this machine, {@code null} for a node that the inventory lacks */
    private record Row(
            String id, String role, String state, String version, Long lag, String host, String service, String http) {}

    private record Rows(List<Row> nodes) {}

    @Override
    protected ExitCode run(Invocation invocation) {
        Context context = invocation.context();
        List<Row> rows = invocation.survey().take().nodes().stream()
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
        Report report = Report.of("NodeInventory", new Rows(rows)).table(table.sparing("SERVICE", "HTTP", "LAG"));
        for (Row row : rows) {
            table.row(
                    row.id(), row.role(), row.state(), row.version(), row.lag(), row.host(), row.service(), row.http());
            report.name(row.id());
        }
        invocation.print(report);
        return ExitCode.OK;
    }

    /** @return null where the context does not name it */
    private static String host(NodeEntry entry) {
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

    /** {@code raftkvctl node describe}. */
    @Command(
            name = "describe",
            description = {
                "Show details about a node, from the agents and from its host.",
                "Exits with code 3 if the host could not be queried."
            },
            footer = {"raftkvctl node describe node2"})
    static final class NodeDescribeCommand extends CtlCommand {
        @Mixin
        private NodeArgument node;

        private record Description(
                NodeStatus agent, String host, String service, String dataDir, ServiceView process, String hostError) {}

        private record ServiceView(String state, Long pid, String detail) {}

        @Override
        protected ExitCode run(Invocation invocation) {
            NodeEntry entry = node.entry(invocation);
            NodeStatus clusterStatus =
                    invocation.survey().take().node(node.id()).orElseThrow(); // the inventory has it
            Optional<ServiceStatus> status = Optional.empty();
            String problem = null;
            try {
                status = Optional.of(invocation.hosts().service(entry).status());
            } catch (CtlException e) {
                problem = e.getMessage();
                invocation.warn(problem);
                e.remedy().ifPresent(remedy -> invocation.say("  try: " + remedy));
            }
            invocation.print(report(entry, clusterStatus, status, problem));
            return problem == null ? ExitCode.OK : ExitCode.PARTIAL;
        }

        private static Report report(
                NodeEntry entry, NodeStatus clusterStatus, Optional<ServiceStatus> status, String problem) {
            ServiceView process = status.map(each ->
                            new ServiceView(each.state().word(), each.pid().orElse(null), each.detail()))
                    .orElse(null);
            String host = host(entry);
            Report report = Report.of(
                            "Node",
                            new Description(
                                    clusterStatus,
                                    host,
                                    entry.serviceName(),
                                    entry.dataDirectory().toString(),
                                    process,
                                    problem))
                    .line("node      ", clusterStatus.id())
                    .line(
                            "role      ",
                            clusterStatus.role(),
                            clusterStatus.suffrage() == null ? "" : "  " + clusterStatus.suffrage())
                    .line("state     ", clusterStatus.state(), reasons(clusterStatus))
                    .line("version   ", shown(clusterStatus.version()))
                    .line("applied   ", shown(clusterStatus.appliedIndex()), "  lag ", shown(clusterStatus.lag()))
                    .line(
                            "keys      ",
                            shown(clusterStatus.keyCount()),
                            "  snapshot ",
                            shown(clusterStatus.snapshotIndex()))
                    .line("log       ", clusterStatus.walBytes() == null ? "-" : HumanSize.of(clusterStatus.walBytes()))
                    .line("uptime    ", uptime(clusterStatus))
                    .line("http      ", shown(clusterStatus.http()))
                    .line("raft      ", shown(clusterStatus.address()))
                    .line("host      ", shown(host), entry.sudo() ? "  with sudo" : "")
                    .line("service   ", entry.serviceName(), "  ", words(process))
                    .line("data      ", entry.dataDirectory())
                    .name(clusterStatus.id());
            return report;
        }

        private static String words(ServiceView process) {
            if (process == null) {
                return "not known";
            }
            return process.state() + ", " + process.detail() + (process.pid() == null ? "" : ", pid " + process.pid());
        }

        private static String reasons(NodeStatus clusterStatus) {
            return clusterStatus.reasons().isEmpty() ? "" : ": " + String.join("; ", clusterStatus.reasons());
        }

        private static String uptime(NodeStatus clusterStatus) {
            return clusterStatus.uptimeSeconds() == null
                    ? "-"
                    : HumanDuration.of(Duration.ofSeconds(clusterStatus.uptimeSeconds()));
        }

        private static Object shown(Object value) {
            return value == null ? "-" : value;
        }
    }
}
