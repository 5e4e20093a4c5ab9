package io.raftkv.ctl.feature.node;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.LogQuery;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.TerminalEscaper;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl node logs}, which shows the logs of one or more nodes. */
@Command(
        name = "logs",
        description = {
            "Show node logs, oldest line first.",
            "Logs from several nodes are merged by time, and each line is prefixed with its node ID."
                    + " Secrets are masked.",
            "With '-o json', each line is one object."
        },
        footer = {"raftkvctl node logs node2 --follow", "raftkvctl node logs --since 1h --level warn"})
final class NodeLogsCommand extends CtlCommand {
    /** The length of the time range when --until is given without --since. */
    private static final Duration DEFAULT_LOOKBACK = Duration.ofHours(24);

    @Parameters(arity = "0..*", paramLabel = "ID", description = "Node IDs (default: all nodes).")
    private List<String> ids = List.of();

    @Option(
            names = "--lines",
            paramLabel = "COUNT",
            description = "Show at most COUNT lines (default: 100, or all with --since).")
    private Integer lines;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Show only lines since this time: " + TimeRange.FORMATS_HELP + ".")
    private String since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Show only lines before this time. Without --since, the preceding 24 hours are shown.")
    private String until;

    @Option(
            names = "--level",
            paramLabel = "LEVEL",
            description = "Minimum level to show: 'error', 'warn', 'info', 'debug' or 'lib' (default: 'debug'). The"
                    + " 'lib' level adds messages from libraries.")
    private String level = "debug";

    @Option(
            names = {"-f", "--follow"},
            description = "Keep showing new lines, until Ctrl-C.")
    private boolean follow;

    @Override
    protected ExitCode run(Invocation invocation) {
        invocation.tolerateOtherCluster();
        LogQuery query = query();
        LogFilter filter = new LogFilter(query, LogFilterLevel.parse(level));
        List<NodeEntry> nodes = nodes(invocation.context());
        if (nodes.size() == 1) {
            NodeEntry node = nodes.get(0);
            filter.read(
                    invocation.hosts().service(node),
                    line -> print(invocation.output(), new NodeLogLine(node.id(), line), ""));
            return ExitCode.OK;
        }
        int width = nodes.stream().mapToInt(node -> node.id().length()).max().orElse(0);
        Deque<NodeLogLine> newest = new ArrayDeque<>();
        boolean all = query.follow() || query.linesMax() == LogQuery.ALL;
        List<CtlException> failures = LogMerger.read(invocation, nodes, filter, line -> {
            if (all) {
                print(invocation.output(), line, prefix(line, width));
            } else {
                newest.add(line);
                if (newest.size() > query.linesMax()) {
                    newest.remove();
                }
            }
        });
        newest.forEach(line -> print(invocation.output(), line, prefix(line, width)));
        failures.forEach(failure -> invocation.warn(failure.getMessage()));
        if (failures.size() == nodes.size()) {
            throw failures.get(0);
        }
        return failures.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private List<NodeEntry> nodes(Context context) {
        return ids.isEmpty()
                ? NodeArgument.all(context)
                : ids.stream()
                        .distinct()
                        .map(id -> NodeArgument.entry(context, id))
                        .toList();
    }

    private static String prefix(NodeLogLine line, int width) {
        return line.node() + " ".repeat(width + 1 - line.node().length());
    }

    private static void print(Output output, NodeLogLine line, String prefix) {
        if (output.format() == OutputFormat.JSON || output.format() == OutputFormat.YAML) {
            output.printRefreshed(CommandReport.of("LogLine", line));
        } else {
            output.writeRaw(
                    (prefix + TerminalEscaper.escapeMessage(line.text()) + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private LogQuery query() {
        if (lines != null && lines < 0) {
            throw CtlException.usage("--lines must not be negative");
        }
        if (until != null && follow) {
            throw CtlException.usage("--follow cannot be used with --until");
        }
        int linesMax = lines != null ? lines : since == null ? 100 : LogQuery.ALL;
        Instant now = Instant.now();
        ZoneId zone = ZoneId.systemDefault();
        if (until == null) {
            Optional<Instant> start = Optional.ofNullable(since).map(text -> TimeRange.start(text, now, zone));
            return new LogQuery(start.map(time -> Duration.between(time, now)), linesMax, follow);
        }
        TimeRange timeRange = TimeRange.parse(since, until, DEFAULT_LOOKBACK, now, zone);
        return new LogQuery(
                Optional.of(Duration.between(timeRange.since(), now)),
                Optional.of(Duration.between(timeRange.until(), now)),
                linesMax,
                false);
    }
}
