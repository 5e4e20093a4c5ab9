package io.raftkv.ctl;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.CtlVersion;
import io.raftkv.ctl.cli.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl version}, which shows the client and agent versions. */
@Command(
        name = "version",
        description = "Show the client and agent versions.",
        footer = {"raftkvctl version", "raftkvctl version --client"})
final class VersionCommand extends CtlCommand {
    @Option(names = "--client", description = "Show only the client version, without contacting the agents.")
    private boolean clientOnly;

    private record Server(String endpoint, VersionResponse server, String error) {}

    private record Versions(String client, String java, List<Server> servers) {}

    @Override
    protected ExitCode run(Invocation invocation) {
        List<Server> servers = clientOnly ? List.of() : servers(invocation);
        String java = System.getProperty("java.version");
        CommandReport report = CommandReport.of("Version", new Versions(CtlVersion.text(), java, servers))
                .line("raftkvctl ", CtlVersion.text(), "  java ", java)
                .name(CtlVersion.text());
        if (!servers.isEmpty()) {
            report.line().table(table(servers));
            formats(servers).forEach((formats, nodes) -> report.line("Format versions on ", nodes, ": ", formats));
        }
        invocation.print(report);
        servers.stream().filter(each -> each.server() == null).forEach(each -> invocation.warn(each.error()));
        boolean allUnreachable = !clientOnly && servers.stream().allMatch(each -> each.server() == null);
        return allUnreachable ? ExitCode.FAILURE : ExitCode.OK;
    }

    private static Table table(List<Server> servers) {
        Table table = Table.withHeadings("ENDPOINT", "NODE", "VERSION", "ENGINE");
        for (Server each : servers) {
            if (each.server() == null) {
                table.row(each.endpoint(), "-", "-", "-");
            } else {
                VersionResponse server = each.server();
                table.row(each.endpoint(), server.nodeId(), server.version(), server.engine());
            }
        }
        return table;
    }

    /**
     * Groups the node IDs by the format versions that they write. There is only one group, except during an upgrade.
     */
    private static Map<String, String> formats(List<Server> servers) {
        return servers.stream()
                .map(Server::server)
                .filter(Objects::nonNull)
                .collect(Collectors.groupingBy(
                        server -> new TreeMap<>(server.formats())
                                .entrySet().stream()
                                        .map(format -> format.getKey() + " " + format.getValue())
                                        .collect(Collectors.joining(", ")),
                        TreeMap::new,
                        Collectors.mapping(VersionResponse::nodeId, Collectors.joining(", "))));
    }

    private static List<Server> servers(Invocation invocation) {
        List<Server> servers = new ArrayList<>();
        for (String endpoint : invocation.context().endpoints()) {
            try {
                servers.add(
                        new Server(endpoint, invocation.client().at(endpoint).version(), null));
            } catch (CtlException e) {
                servers.add(new Server(endpoint, null, e.getMessage()));
            }
        }
        return servers;
    }
}
