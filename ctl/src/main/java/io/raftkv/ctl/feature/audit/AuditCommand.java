package io.raftkv.ctl.feature.audit;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.event.EventRecord;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.audit.AuditCommand.AuditListCommand;
import io.raftkv.ctl.service.audit.AuditRow;
import io.raftkv.ctl.service.audit.NodeAuditLogReader;
import io.raftkv.ctl.service.audit.UserAuditLog;
import io.raftkv.ctl.service.history.ClusterEventLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Groups the {@code raftkvctl audit} subcommands. */
@Command(
        name = "audit",
        description = {
            "Read the audit logs on this machine and on the nodes.",
            "The local audit log records the changes made by commands on this machine. Each node's audit log"
                    + " records the changes requested from its agent. Stored values and secrets are never recorded."
        },
        subcommands = AuditListCommand.class)
public final class AuditCommand extends GroupCommand {
    /** Implements {@code raftkvctl audit list}, which merges the local audit log with the nodes' audit logs. */
    @Command(
            name = "list",
            description = {
                "List audit events, newest first.",
                "The events come from your audit log on this machine, the audit logs of all nodes, and the"
                        + " cluster's event log, which also covers former members.",
                "Exits with code 3 if a node or the event log cannot be read. The list may then lack events."
            },
            footer = {"raftkvctl audit list --since 24h", "raftkvctl audit list --node node1 --limit 50 -o json"})
    static final class AuditListCommand extends CtlCommand {
        private static final int LIMIT_MAX = 100_000;
        private static final String DEFAULT_SINCE = "7d";

        @Option(
                names = "--since",
                paramLabel = "TIME",
                defaultValue = DEFAULT_SINCE,
                description = "Show events since this time: " + TimeRange.FORMATS_HELP + " (default: 7d).")
        private String since;

        @Option(names = "--until", paramLabel = "TIME", description = "Show only events before this time.")
        private String until;

        @Option(
                names = "--limit",
                paramLabel = "N",
                defaultValue = "1000",
                description = "Show only the newest N events (default: 1000).")
        private int limit;

        @Option(
                names = "--node",
                paramLabel = "ID",
                split = ",",
                description = "Show only events recorded by these nodes.")
        private List<String> nodes;

        @ArgGroup
        private SourceOptions where;

        private static final class SourceOptions {
            @Option(names = "--local", description = "Show only events from your audit log on this machine.")
            private boolean local;

            @Option(names = "--cluster", description = "Show only events recorded by the nodes.")
            private boolean cluster;
        }

        private record AuditListResult(List<AuditRow> entries, boolean more, List<String> missing) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            if (limit < 1 || limit > LIMIT_MAX) {
                throw CtlException.usage("--limit must be between 1 and " + LIMIT_MAX);
            }
            TimeRange timeRange = timeRange();
            List<AuditRow> local = where != null && where.cluster || nodes != null
                    ? List.of()
                    : AuditRow.ofCommands(
                                    UserAuditLog.of(invocation.environment()).since(timeRange.since()))
                            .stream()
                            .filter(row -> timeRange.contains(Instant.parse(row.time())))
                            .toList();
            List<String> missing = new ArrayList<>();
            List<AuditRow> agents = where != null && where.local
                    ? List.of()
                    : AuditRow.ofAgents(agents(invocation, timeRange, missing));
            List<AuditRow> all = AuditRow.merge(local, agents);
            List<AuditRow> rows = all.subList(0, Math.min(limit, all.size()));
            invocation.print(CommandReport.of("AuditList", new AuditListResult(rows, all.size() > limit, missing))
                    .table(table(rows)));
            if (all.size() > limit) {
                invocation.info(command("there are older events; to see more: --limit %s", 2 * limit));
            }
            return missing.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
        }

        /**
         * Returns the time range. It is open-ended without --until, so that no events are missed from a node whose
         * clock is ahead.
         */
        private TimeRange timeRange() {
            Instant now = Instant.now();
            ZoneId zone = ZoneId.systemDefault();
            return until == null
                    ? new TimeRange(TimeRange.start(since, now, zone), Instant.MAX)
                    : TimeRange.parse(
                            isGiven("--since") ? since : null, until, HumanDuration.parse(DEFAULT_SINCE), now, zone);
        }

        private List<AuditEntry> agents(Invocation invocation, TimeRange timeRange, List<String> missing) {
            ClusterStatus status = invocation.clusterProbe().collectWithRetry();
            ClusterEventLog eventLog = ClusterEventLog.read(invocation::agentOf, status, timeRange.since());
            if (nodes != null) {
                nodes.stream()
                        .filter(id -> eventLog.records().stream()
                                .map(EventRecord::node)
                                .noneMatch(id::equals))
                        .forEach(status::require);
            }
            Instant end = until == null ? null : timeRange.until();
            List<AuditEntry> entries = new ArrayList<>();
            for (NodeStatus node : status.nodes()) {
                if (nodes != null && !nodes.contains(node.id())) {
                    continue;
                }
                try {
                    entries.addAll(
                            NodeAuditLogReader.read(invocation::agentOf, status, node, timeRange.since(), end, limit));
                } catch (CtlException e) {
                    if (e.exitCode() == ExitCode.ACCESS_DENIED) {
                        throw e;
                    }
                    missing.add(node.id());
                    invocation.warn(node.id()
                            + (eventLog.records().isEmpty()
                                    ? " is missing from this list: "
                                    : " is listed only with its entries in the event log: ")
                            + e.getMessage());
                }
            }
            eventLog.failure().ifPresent(reason -> {
                missing.add("former members");
                invocation.warn("former members are missing from this list: " + reason);
            });
            eventLog.describeGaps(timeRange, ZoneId.systemDefault())
                    .forEach(gap -> invocation.info("event log: " + gap));
            return eventLog.addRequestsTo(entries, timeRange).stream()
                    .filter(entry -> nodes == null || nodes.contains(entry.node()))
                    .toList();
        }

        private static Table table(List<AuditRow> rows) {
            // The target may be long, so it is the last column, where overflow does not displace other columns.
            Table table = Table.of(
                    Column.left("TIME"),
                    Column.left("WHERE"),
                    Column.left("WHO"),
                    Column.left("WHAT"),
                    Column.left("RESULT"),
                    Column.left("FROM").wide(),
                    Column.right("TOOK").wide(),
                    Column.left("OP").wide(),
                    Column.right("LEASE").wide(),
                    Column.left("REQUEST").wide(),
                    Column.left("TARGET"));
            for (AuditRow row : rows) {
                String result =
                        row.suppressed() == null ? row.result() : row.result() + " (+" + row.suppressed() + " similar)";
                table.row(
                        truncateToSeconds(row.time()),
                        row.source(),
                        row.who(),
                        row.what(),
                        Cell.of(result, Boolean.FALSE.equals(row.succeeded()) ? TextStyle.BAD : TextStyle.PLAIN),
                        row.from(),
                        row.durationMillis() == null
                                ? null
                                : HumanDuration.format(Duration.ofNanos((long) (row.durationMillis() * 1_000_000))),
                        row.operation(),
                        row.lease(),
                        row.requestId(),
                        row.target());
            }
            return table;
        }

        private static String truncateToSeconds(String time) {
            return time.replaceFirst("\\.\\d+Z$", "Z");
        }
    }
}
