package io.raftkv.ctl.feature.consul;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.ConsulSettings;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import picocli.CommandLine.Command;

/** Implements {@code raftkvctl consul status}. */
@Command(
        name = "status",
        description = "Show whether the Consul API is enabled, and the datacenter name.",
        footer = {"raftkvctl consul status"})
final class ConsulStatusCommand extends CtlCommand {
    @Override
    protected ExitCode run(Invocation invocation) {
        invocation.print(report(invocation.client().consulSettings()));
        return ExitCode.OK;
    }

    static CommandReport report(ConsulSettings settings) {
        CommandReport report = CommandReport.of("ConsulStatus", settings);
        return settings.enabled()
                ? report.line("the Consul API is enabled, with datacenter ", settings.datacenter())
                        .name(settings.datacenter())
                : report.line("the Consul API is disabled; to enable it: raftkvctl consul enable");
    }
}
