package io.raftkv.ctl.op;

import io.raftkv.ctl.cluster.AgentLocator;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkv.api.AuditResponse;
import io.raftkv.api.AuditResponse.AuditEntry;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.CommandAudit.CommandEntry;
import io.raftkv.ctl.cli.CommandAudit.UserTrail;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.CtlCommand.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.client.AgentClient;
import io.raftkv.ctl.cluster.ClusterStatus;
import io.raftkv.ctl.cluster.NodeStatus;
import io.raftkv.ctl.op.AuditCommand.AuditListCommand;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.HumanDuration;
import io.raftkv.ctl.output.Palette.Style;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.output.Report.Cell;
import io.raftkv.ctl.output.Report.Table;
import io.raftkv.ctl.output.Report.Table.Column;
import io.raftkv.ctl.output.Stretch;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raftkvctl audit}. */
@Command(
        name = "audit",
        description = {
            "Read the audit logs on this machine and on the nodes.",
            "The local audit log records the changes made by commands on this machine. Each node's audit log"
                    + " records the changes requested from its agent. Stored values and secrets are never recorded."
        },
        subcommands = AuditListCommand.class)
public final class AuditCommand extends GroupCommand {
    /** {@code raftkvctl audit list}. */
    @Command(
            name = "list",
            description = {
                "List audit events, newest first.",
                "The events come from your audit log on this machine and from the audit logs of all nodes.",
                "Exits with code 3 if a node did not respond. Its events are then missing from the list."
            },
            footer = {"raftkvctl audit list --since 24h", "raftkvctl audit list --node node1 --limit 50 -o json"})
    static final class AuditListCommand extends CtlCommand {
        private static final int LIMIT_MAX = 100_000;
        private static final String WEEK = "7d";

        @Option(
                names = "--since",
                paramLabel = "TIME",
                defaultValue = WEEK,
                description = "Show events since this time: " + Stretch.FORMS + " (default: 7d).")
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
        private Where where;

        private static final class Where {
            @Option(names = "--local", description = "Show only events from your audit log on this machine.")
            private boolean local;

            @Option(names = "--cluster", description = "Show only events recorded by the nodes.")
            private boolean cluster;
        }

        private record Listed(List<AuditRow> entries, boolean more, List<String> missing) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            if (limit < 1 || limit > LIMIT_MAX) {
                throw new CtlException(ExitCode.USAGE, "--limit must be between 1 and " + LIMIT_MAX);
            }
            Stretch stretch = stretch();
            List<AuditRow> local = where != null && where.cluster || nodes != null
                    ? List.of()
                    : AuditRow.ofCommands(UserTrail.of(invocation.environment()).since(stretch.since())).stream()
                            .filter(row -> stretch.contains(Instant.parse(row.time())))
                            .toList();
            List<String> missing = new ArrayList<>();
            List<AuditRow> agents =
                    where != null && where.local ? List.of() : AuditRow.ofAgents(agents(invocation, stretch, missing));
            List<AuditRow> all = AuditRow.merged(local, agents);
            List<AuditRow> rows = all.subList(0, Math.min(limit, all.size()));
            invocation.print(Report.of("AuditList", new Listed(rows, all.size() > limit, missing))
                    .table(table(rows)));
            if (all.size() > limit) {
                invocation.say("there are older events; to see more: --limit " + 2 * limit);
            }
            return missing.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
        }

        /** Without --until it has no end, so that nothing is lost of a node whose clock is ahead. */
        private Stretch stretch() {
            Instant now = Instant.now();
            ZoneId zone = ZoneId.systemDefault();
            return until == null
                    ? new Stretch(Stretch.start(since, now, zone), Instant.MAX)
                    : Stretch.parse(isGiven("--since") ? since : null, until, HumanDuration.parse(WEEK), now, zone);
        }

        private List<AuditEntry> agents(Invocation invocation, Stretch stretch, List<String> missing) {
            ClusterStatus status = invocation.survey().take();
            if (nodes != null) {
                nodes.forEach(status::require);
            }
            Instant end = until == null ? null : stretch.until();
            List<AuditEntry> entries = new ArrayList<>();
            for (NodeStatus node : status.nodes()) {
                if (nodes != null && !nodes.contains(node.id())) {
                    continue;
                }
                try {
                    entries.addAll(AgentTrails.read(invocation::agentOf, invocation.timeout(), status, node, stretch.since(), end, limit));
                } catch (CtlException e) {
                    if (e.exitCode() == ExitCode.ACCESS_DENIED) {
                        throw e;
                    }
                    missing.add(node.id());
                    invocation.warn(node.id() + " is missing from this list: " + e.getMessage());
                }
            }
            return entries;
        }

        private static Table table(List<AuditRow> rows) {
            // The target may be long, so it is the last column: if it runs over the edge, it takes nothing else along.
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
                        toTheSecond(row.time()),
                        row.source(),
                        row.who(),
                        row.what(),
                        Cell.of(result, Boolean.FALSE.equals(row.succeeded()) ? Style.BAD : Style.PLAIN),
                        row.from(),
                        row.durationMillis() == null
                                ? null
                                : HumanDuration.of(Duration.ofNanos((long) (row.durationMillis() * 1_000_000))),
                        row.operation(),
                        row.lease(),
                        row.requestId(),
                        row.target());
            }
            return table;
        }

        private static String toTheSecond(String time) {
            return time.replaceFirst("\\.\\d+Z$", "Z");
        }
    }

    /** The trails of a cluster's agents, asked for page by page. */
    public static final class AgentTrails {
        private static final int PAGE = 500;

        private static final Duration PER_NODE = Duration.ofSeconds(10);

        private AgentTrails() {}

        /**
         * @param until exclusive; {@code null} for no end
         * @throws io.raftkv.ctl.output.CtlException when the node is down, or does not answer
         */
        public static List<AuditEntry> read(
                AgentLocator agents, Duration timeout, ClusterStatus status, NodeStatus node, Instant since, Instant until, int limit) {
            if (!node.isUp() || node.http() == null) {
                throw new CtlException(ExitCode.FAILURE, "it is down");
            }
            Duration patience = timeout.compareTo(PER_NODE) < 0 ? timeout : PER_NODE;
            return read(agents.agentOf(status, node).withTimeout(patience), since, until, limit);
        }

        /**
         * @param agent one node of the cluster
         * @param limit entries at most, the newest
         * @throws io.raftkv.ctl.output.CtlException when it does not answer
         */
        public static List<AuditEntry> read(AgentClient agent, Instant since, int limit) {
            return read(agent, since, null, limit);
        }

        private static List<AuditEntry> read(AgentClient agent, Instant since, Instant end, int limit) {
            Set<AuditEntry> found = new LinkedHashSet<>();
            Instant until = end;
            while (true) {
                AuditResponse page = agent.audit(since, until, Math.min(PAGE, limit));
                boolean news = found.addAll(page.entries());
                if (!page.more() || !news || found.size() >= limit) {
                    break;
                }
                // Entries of one millisecond may lie on both sides of a page's end: that one is asked for again.
                until = Instant.parse(
                                page.entries().get(page.entries().size() - 1).time())
                        .plusMillis(1);
            }
            List<AuditEntry> entries = new ArrayList<>(found);
            return entries.subList(0, Math.min(limit, entries.size()));
        }
    }

    /**
     * One event, whoever wrote it down.
     *
     * @param source a node's id, or {@code local}
     * @param what the command, or the route
     * @param result {@code ok}, an error's code, {@code exit 9}, or {@code not ended}
     * @param succeeded {@code null} while that is not known
     */
    public record AuditRow(
            String time,
            String source,
            String who,
            String from,
            String what,
            String target,
            String result,
            Boolean succeeded,
            @JsonProperty("duration_ms") Double durationMillis,
            String operation,
            Long lease,
            String requestId,
            Integer suppressed) {
        public static final String LOCAL = "local";

        private static final int REFUSED = 400;

        static AuditRow of(AuditEntry entry) {
            boolean ok = entry.status() < REFUSED;
            String code = entry.code() == null ? "HTTP " + entry.status() : entry.code();
            String who =
                    entry.operator() == null ? entry.principal() : entry.principal() + " (" + entry.operator() + ")";
            String from = entry.forwardedBy() == null
                    ? entry.address()
                    : entry.forwardedFor() + " via " + entry.forwardedBy();
            String target = entry.target() == null
                    ? null
                    : entry.target().entrySet().stream()
                            .map(each -> each.getKey() + "=" + each.getValue())
                            .collect(Collectors.joining(" "));
            return new AuditRow(
                    entry.time(),
                    entry.node(),
                    who,
                    from,
                    entry.action(),
                    target,
                    ok ? "ok" : code,
                    ok,
                    entry.durationMillis(),
                    entry.operation(),
                    entry.lease(),
                    entry.requestId(),
                    entry.suppressed());
        }

        static AuditRow of(CommandEntry entry) {
            boolean over = entry.exitCode() != null;
            String user = entry.operator().sudoUser() == null
                    ? entry.operator().user()
                    : entry.operator().user() + " (sudo by " + entry.operator().sudoUser() + ")";
            String host = entry.operator().from() == null
                    ? entry.operator().host()
                    : entry.operator().host() + " from " + entry.operator().from();
            return new AuditRow(
                    entry.time(),
                    LOCAL,
                    user,
                    host,
                    String.join(" ", entry.argv()),
                    entry.context(),
                    !over ? "not ended" : entry.exitCode() == 0 ? "ok" : "exit " + entry.exitCode(),
                    over ? Boolean.valueOf(entry.exitCode() == 0) : null,
                    entry.durationMillis() == null ? null : Double.valueOf(entry.durationMillis()),
                    entry.operation(),
                    null,
                    null,
                    null);
        }

        public static List<AuditRow> ofCommands(List<CommandEntry> entries) {
            return eachCommandOnce(entries).stream().map(AuditRow::of).toList();
        }

        /** The line of its end or, if it is still running or was killed, the line of its start. */
        public static List<CommandEntry> eachCommandOnce(List<CommandEntry> entries) {
            Set<String> over = entries.stream()
                    .filter(entry -> entry.exitCode() != null)
                    .map(CommandEntry::id)
                    .collect(Collectors.toCollection(HashSet::new));
            return entries.stream()
                    .filter(entry -> entry.exitCode() != null || !over.contains(entry.id()))
                    .toList();
        }

        public static List<AuditRow> ofAgents(List<AuditEntry> entries) {
            return eachRequestOnce(entries).stream().map(AuditRow::of).toList();
        }

        /** A request that a node forwarded appears as the leader's line, if the leader has one. */
        public static List<AuditEntry> eachRequestOnce(List<AuditEntry> entries) {
            Set<String> carriedOut = entries.stream()
                    .filter(entry -> entry.forwarded() == null && entry.requestId() != null)
                    .map(AuditEntry::requestId)
                    .collect(Collectors.toCollection(HashSet::new));
            return entries.stream()
                    .filter(entry -> entry.forwarded() == null || !carriedOut.contains(entry.requestId()))
                    .toList();
        }

        /** Of all sources, the newest first. */
        public static List<AuditRow> merged(List<AuditRow> some, List<AuditRow> others) {
            List<AuditRow> rows = new ArrayList<>(some);
            rows.addAll(others);
            rows.sort(Comparator.comparing((AuditRow row) -> Instant.parse(row.time()))
                    .reversed());
            return rows;
        }
    }
}
