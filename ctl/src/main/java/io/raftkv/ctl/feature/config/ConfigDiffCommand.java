package io.raftkv.ctl.feature.config;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.config.ConfigDiffCommand.ConfigDiffReport.NodeView;
import io.raftkv.ctl.feature.config.ConfigDiffCommand.ConfigDiffReport.PendingChanges;
import io.raftkv.ctl.service.config.ComparedSettingValue;
import io.raftkv.ctl.service.config.ConfigComparison;
import io.raftkv.ctl.service.config.SettingDifference;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl config diff}. */
@Command(
        name = "diff",
        description = {
            "Compare the nodes' active settings with each other or with a file.",
            "Each node's active settings are also compared with the configuration file on its host."
                    + " Exits with code 0 if nothing differs, 1 if there are differences, or 3 if a node or"
                    + " its host's file could not be compared."
        },
        footer = {"raftkvctl config diff", "raftkvctl config diff config.yaml --node node2"})
public final class ConfigDiffCommand extends CtlCommand {
    @Parameters(paramLabel = "FILE", arity = "0..1", description = "A config.yaml on this machine to compare with.")
    private Path file;

    @Option(
            names = "--node",
            paramLabel = "ID",
            description = "Compare only this node. With FILE, also compare its ID, addresses and directories.")
    private String only;

    @Option(
            names = "--all",
            description = "Also show settings that are expected to differ: IDs, addresses and directories.")
    private boolean all;

    @Option(names = "--no-hosts", description = "Do not read the files on the hosts.")
    private boolean noHosts;

    private final List<NodeView> views = new ArrayList<>();
    private final List<PendingChanges> pending = new ArrayList<>();
    private CtlException firstError;
    private boolean incomplete;
    private boolean invalidHostFile;

    @Override
    protected ExitCode run(Invocation invocation) {
        ConfigComparison table = new ConfigComparison();
        if (file != null) {
            table.addFile(localFile());
        }
        for (NodeStatus node : nodes(invocation)) {
            fetchConfig(invocation, node).ifPresent(config -> table.addNode(node.id(), config));
        }
        if (views.stream().noneMatch(NodeView::compared)) {
            throw firstError != null
                    ? firstError
                    : new CtlException(ExitCode.UNHEALTHY, "no node is reachable", "raftkvctl status");
        }
        boolean comparePerNodeKeys = file != null && only != null;
        List<SettingDifference> shown = table.differences().stream()
                .filter(each -> all || comparePerNodeKeys || !each.perNode())
                .toList();
        boolean differs = invalidHostFile
                || !pending.isEmpty()
                || shown.stream().anyMatch(each -> comparePerNodeKeys || !each.perNode());
        String name = file == null ? null : file.toString();
        invocation.print(new ConfigDiffReport(name, differs, List.copyOf(views), shown, List.copyOf(pending)).report());
        if (incomplete) {
            return ExitCode.PARTIAL;
        }
        return differs ? ExitCode.FAILURE : ExitCode.OK;
    }

    private ConfigFile localFile() {
        try {
            return ConfigCommand.readValid(file);
        } catch (NoSuchFileException e) {
            throw new CtlException(ExitCode.NOT_FOUND, "there is no file " + file);
        } catch (IOException e) {
            // Exit code 1 is reserved for differences.
            throw CtlException.usage(file + " cannot be read: " + ErrorMessages.reason(e));
        }
    }

    private List<NodeStatus> nodes(Invocation invocation) {
        ClusterStatus status = invocation.clusterProbe().collect();
        return only == null ? status.nodes() : List.of(status.require(only));
    }

    private Optional<ConfigResponse> fetchConfig(Invocation invocation, NodeStatus node) {
        try {
            if (!node.isUp()) {
                return skipNode(invocation, node, "it is unreachable");
            }
            ConfigResponse config = invocation.client().at(node.http()).config();
            String fileProblem = noHosts || config.file() == null
                    ? null
                    : invocation
                            .context()
                            .node(node.id())
                            .filter(entry -> entry.ssh().isPresent() || entry.isLocal())
                            .map(entry -> compareHostFile(invocation, entry, config))
                            .orElse(null);
            views.add(new NodeView(node.id(), node.http(), true, null, config.file(), fileProblem));
            return Optional.of(config);
        } catch (CtlException e) {
            firstError = firstError == null ? e : firstError;
            return skipNode(invocation, node, e.getMessage());
        }
    }

    private Optional<ConfigResponse> skipNode(Invocation invocation, NodeStatus node, String problem) {
        views.add(new NodeView(node.id(), node.http(), false, problem, null, null));
        incomplete = true;
        invocation.warn(node.id() + " was not compared: " + problem);
        return Optional.empty();
    }

    /** Compares the file on the node's host with the active settings, and returns the problem that prevented it, if any. */
    private String compareHostFile(Invocation invocation, NodeEntry entry, ConfigResponse running) {
        String problem;
        try {
            ConfigFile onHost = new RemoteFile(invocation.hosts().host(entry), running.file()).settings();
            if (onHost.problems().isEmpty()) {
                List<SettingDifference> changes = ConfigComparison.pending(entry.id(), running, onHost);
                if (!changes.isEmpty()) {
                    pending.add(new PendingChanges(entry.id(), running.file(), changes));
                }
                return null;
            }
            problem = "the node would not start with " + running.file() + " on its host: "
                    + onHost.problems().get(0);
            invalidHostFile = true;
            invocation.warn(entry.id() + ": " + problem);
        } catch (CtlException e) {
            problem = e.getMessage();
            incomplete = true;
            invocation.warn("the file on the host of " + entry.id() + " was not compared: " + problem
                    + "; to skip the files, add --no-hosts");
        }
        return problem;
    }

    /**
     * The result of {@code config diff}.
     *
     * @param file the compared file, or {@code null} if the nodes were compared with each other
     * @param differs whether there are unexpected differences
     * @param pending the changes that each node's file would make at the next restart
     */
    record ConfigDiffReport(
            String file,
            boolean differs,
            List<NodeView> nodes,
            List<SettingDifference> differences,
            List<PendingChanges> pending) {

        /**
         * One node's comparison status.
         *
         * @param problem the reason that the node was not compared, or {@code null}
         * @param file the file that the node was started with
         * @param fileProblem the reason that the file on the host was not compared, or {@code null}
         */
        record NodeView(String id, String http, boolean compared, String problem, String file, String fileProblem) {}

        record PendingChanges(String node, String file, List<SettingDifference> changes) {}

        CommandReport report() {
            CommandReport report = CommandReport.of("ConfigDifference", this);
            List<String> compared =
                    nodes.stream().filter(NodeView::compared).map(NodeView::id).toList();
            List<String> columns = new ArrayList<>(compared);
            if (file != null) {
                columns.add(0, ConfigComparison.FILE);
            }
            if (!differences.isEmpty()) {
                report.table(table(columns, differences));
            }
            report.line(summary(compared));
            for (PendingChanges each : pending) {
                report.line(
                                Cell.of(each.node(), TextStyle.STRONG),
                                ": " + each.file()
                                        + " on its host differs from the active settings; a restart would change:")
                        .table(table(List.of(each.node(), ConfigComparison.FILE), each.changes()));
            }
            differences.forEach(each -> report.name(each.key()));
            return report;
        }

        private Cell summary(List<String> compared) {
            String subject = (file == null ? "" : file + " and ") + String.join(", ", compared);
            long expected =
                    differences.stream().filter(SettingDifference::perNode).count();
            if (differences.isEmpty()) {
                return Cell.of(
                        file == null && compared.size() == 1
                                ? subject + ": no other node to compare with"
                                : subject + ": no difference",
                        file == null && compared.size() == 1 ? TextStyle.PLAIN : TextStyle.GOOD);
            }
            String count = differences.size() + (differences.size() == 1 ? " key differs" : " keys differ");
            return Cell.of(
                    subject + ": " + count
                            + (expected == 0 ? "" : ", " + expected + " of them are expected to differ between nodes"),
                    differs ? TextStyle.WARNING : TextStyle.PLAIN);
        }

        private static Table table(List<String> columns, List<SettingDifference> rows) {
            List<String> headings = new ArrayList<>(columns);
            headings.add(0, "KEY");
            Table table = Table.withHeadings(headings.toArray(String[]::new));
            for (SettingDifference row : rows) {
                List<Object> cells = new ArrayList<>();
                cells.add(row.key());
                columns.forEach(
                        column -> cells.add(Cell.of(displayed(row.values().get(column)))));
                table.row(cells.toArray());
            }
            return table;
        }

        /**
         * Formats a value, adding its source if it comes from the environment or a flag and so cannot be found in the
         * file.
         */
        private static String displayed(ComparedSettingValue value) {
            if (value == null || value.value() == null) {
                return null;
            }
            boolean elsewhere =
                    value.source().equals("environment") || value.source().equals("flag");
            return elsewhere ? value.value() + " (" + value.source() + ")" : value.value();
        }
    }
}
