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

/** Implements {@code raftkvctl node describe}, which shows a node's agent and service status. */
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
        // Every inventory node is listed.
        NodeStatus nodeStatus =
                invocation.clusterProbe().collect().node(node.id()).orElseThrow();
        Optional<ServiceStatus> status = Optional.empty();
        String problem = null;
        try {
            status = Optional.of(invocation.hosts().service(entry).status());
        } catch (CtlException e) {
            problem = e.getMessage();
            invocation.warn(problem);
            e.remedy().ifPresent(remedy -> invocation.info("  try: " + remedy));
        }
        invocation.print(report(entry, nodeStatus, status, problem));
        return problem == null ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private static CommandReport report(
            NodeEntry entry, NodeStatus nodeStatus, Optional<ServiceStatus> status, String problem) {
        ServiceView process = status.map(
                        each -> new ServiceView(each.state().label(), each.pid().orElse(null), each.detail()))
                .orElse(null);
        String host = NodeListCommand.host(entry);
        String dataDir = entry.dataDirectory().toString();
        Description description = new Description(nodeStatus, host, entry.serviceName(), dataDir, process, problem);
        return CommandReport.of("Node", description)
                .line("node      ", nodeStatus.id())
                .line(
                        "role      ",
                        nodeStatus.role(),
                        nodeStatus.suffrage() == null ? "" : "  " + nodeStatus.suffrage())
                .line("state     ", nodeStatus.state(), reasons(nodeStatus))
                .line("version   ", nodeStatus.version())
                .line("applied   ", nodeStatus.appliedIndex(), "  lag ", nodeStatus.lag())
                .line("keys      ", nodeStatus.keyCount(), "  snapshot ", nodeStatus.snapshotIndex())
                .line("log       ", nodeStatus.walBytes() == null ? "-" : HumanSize.format(nodeStatus.walBytes()))
                .line("uptime    ", uptime(nodeStatus))
                .line("http      ", nodeStatus.http())
                .line("raft      ", nodeStatus.address())
                .line("host      ", host, entry.sudo() ? "  with sudo" : "")
                .line("service   ", entry.serviceName(), "  ", describe(process))
                .line("data      ", entry.dataDirectory())
                .name(nodeStatus.id());
    }

    private static String describe(ServiceView process) {
        if (process == null) {
            return "not known";
        }
        return process.state() + ", " + process.detail() + (process.pid() == null ? "" : ", pid " + process.pid());
    }

    private static String reasons(NodeStatus nodeStatus) {
        return nodeStatus.reasons().isEmpty() ? "" : ": " + String.join("; ", nodeStatus.reasons());
    }

    private static String uptime(NodeStatus nodeStatus) {
        return nodeStatus.uptimeSeconds() == null
                ? "-"
                : HumanDuration.format(Duration.ofSeconds(nodeStatus.uptimeSeconds()));
    }
}
