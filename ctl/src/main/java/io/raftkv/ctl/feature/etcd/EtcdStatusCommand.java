package io.raftkv.ctl.feature.etcd;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.ctl.base.client.RevisionsClient;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;

/** Implements {@code raftkvctl etcd status}. */
@Command(
        name = "status",
        description = "Show the etcd endpoints and the flags for kube-apiserver.",
        footer = {"raftkvctl etcd status", "raftkvctl etcd status -o name"})
final class EtcdStatusCommand extends CtlCommand {
    private record Status(boolean enabled, boolean history, List<String> endpoints, List<String> membersWithoutPort) {}

    @Override
    protected ExitCode run(Invocation invocation) {
        invocation.print(report(invocation));
        return ExitCode.OK;
    }

    static CommandReport report(Invocation invocation) {
        boolean history = new RevisionsClient(invocation.client()).status().enabled();
        List<NodeView> members = invocation.client().nodes().nodes();
        List<String> endpoints =
                members.stream().map(NodeView::etcd).filter(Objects::nonNull).toList();
        List<String> withoutPort = members.stream()
                .filter(member -> member.etcd() == null)
                .map(NodeView::id)
                .toList();
        CommandReport report = CommandReport.of(
                        "EtcdStatus", new Status(history && !endpoints.isEmpty(), history, endpoints, withoutPort))
                .names(endpoints);
        if (endpoints.isEmpty()) {
            return report.line("the etcd API is disabled; to enable it: raftkvctl etcd enable");
        }
        Table table = Table.withHeadings("NODE", "ETCD ENDPOINT");
        members.forEach(member -> table.row(member.id(), member.etcd()));
        report.table(table).line();
        if (!history) {
            return report.line("the etcd API needs the revision history; to enable it: raftkvctl etcd enable");
        }
        if (!withoutPort.isEmpty()) {
            report.line("to open the port on ", String.join(", ", withoutPort), ": raftkvctl etcd enable");
        }
        report.line("Flags for kube-apiserver:").line("  --etcd-servers=", String.join(",", endpoints));
        if (endpoints.get(0).startsWith("https:")) {
            report.line(
                            "  --etcd-cafile=",
                            invocation.context().tls().ca().map(Path::toString).orElse("FILE"))
                    .line("  --etcd-certfile=FILE --etcd-keyfile=FILE")
                    .line("To set up the client certificate: raftkvctl runbook show kubernetes");
        }
        return report;
    }
}
