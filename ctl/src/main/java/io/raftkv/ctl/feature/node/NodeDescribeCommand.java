package io.raftkv.ctl.feature.node;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftkvctl node describe}. */
@Command(
        name = "describe",
        description = {
            "Show details about a node, from the agents and from its host.",
            "Exits with code 3 if the host could not be queried."
        },
        footer = {"raftkvctl node describe node2"})
final class NodeDescribeCommand extends CtlCommand {
    @Mixin
    private NodeArgument node;

    private record Description(
            NodeStatus agent, String host, String service, String dataDir, ServiceView process, String hostError) {}

    private record ServiceView(String state, Long pid, String detail) {}

    @Override
    protected ExitCode run(Invocation invocation) {
        NodeEntry entry = node.entry(invocation);
        NodeStatus clusterStatus = invocation.survey().take().node(node.id()).orElseThrow(); // the inventory has it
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

    private static CommandReport report(
            NodeEntry entry, NodeStatus clusterStatus, Optional<ServiceStatus> status, String problem) {
        ServiceView process = status.map(
                        each -> new ServiceView(each.state().word(), each.pid().orElse(null), each.detail()))
                .orElse(null);
        String host = NodeListCommand.host(entry);
        CommandReport report = CommandReport.of(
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
