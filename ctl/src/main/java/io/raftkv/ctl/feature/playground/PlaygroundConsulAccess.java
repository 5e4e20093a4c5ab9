package io.raftkv.ctl.feature.playground;

import io.raftkv.api.cluster.ConsulSettings;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.util.ShellCommand;
import java.nio.file.Path;

/**
 * The settings that a Consul client needs to connect to a playground.
 *
 * @param caFile {@code null} without TLS
 * @param tokenFile the file with the context's token, or {@code null} without authentication
 */
record PlaygroundConsulAccess(String address, String datacenter, String caFile, String tokenFile) {
    /** Enables the Consul API unless it is already enabled. The playground must be serving, and its context must exist. */
    static PlaygroundConsulAccess enable(Playground playground, Invocation invocation) {
        Context context = invocation.contextStore().require(playground.name());
        // A token in the environment belongs to another cluster, so only the context's token is used.
        try (AgentClient client =
                AgentClient.of(context, context.tokenFile().map(GlobalOptions::readToken), invocation.timeout())) {
            ConsulSettings settings = client.consulSettings();
            String datacenter = settings.enabled() ? settings.datacenter() : ConsulSettings.DEFAULT_DATACENTER;
            if (!settings.enabled()) {
                client.enableConsul(datacenter);
            }
            return new PlaygroundConsulAccess(
                    context.endpoints().stream()
                            .filter(url -> client.at(url).isReady())
                            .findFirst()
                            .orElse(context.endpoints().get(0)),
                    datacenter,
                    context.tls().ca().map(Path::toString).orElse(null),
                    context.tokenFile().map(Path::toString).orElse(null));
        }
    }

    /** Adds shell commands that configure a client. They read the token from its file, so the token is not printed. */
    CommandReport addTo(CommandReport report) {
        report.line()
                .line("The Consul API is enabled, with datacenter ", datacenter, ". To connect a Consul client:")
                .line("  export CONSUL_HTTP_ADDR=", ShellCommand.quote(address));
        if (caFile != null) {
            report.line("  export CONSUL_CACERT=", ShellCommand.quote(caFile));
        }
        if (tokenFile != null) {
            report.line("  export CONSUL_HTTP_TOKEN=\"$(cat ", ShellCommand.quote(tokenFile), ")\"");
        }
        return report;
    }
}
