package io.raftkv.ctl.feature.doctor;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.ClusterNote;
import io.raftkv.ctl.service.diagnosis.FindingPrinter;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl doctor}, which diagnoses problems in the cluster and its hosts. */
@Command(
        name = "doctor",
        description = {
            "Diagnose problems in the cluster and its hosts, and suggest remedies.",
            "Each node records metrics and events. The command uses them to show when a problem began, detect"
                    + " anomalies and forecast when a disk will be full.",
            "It works even if nodes are down. With SSH access, it also checks the hosts (see 'raftkvctl runbook show"
                    + " hosts').",
            "The checks run in parallel. After 16 seconds, or a longer --timeout, the missing results are reported as unknown. Exits with code 10 if a problem is found."
        },
        footer = {"raftkvctl doctor", "raftkvctl doctor --node node2", "raftkvctl doctor --fix"})
public final class DoctorCommand extends CtlCommand {
    /** Leaves time for the process to start and to print, so that the command ends within 20 seconds. */
    private static final Duration DEADLINE = Duration.ofSeconds(16);

    /** The share of the remaining time that probing the agents may take. Everything else depends on the result. */
    private static final int PROBE_PERCENT = 40;

    private static final int INDENT = 5;

    /**
     * Findings that an election or a busy machine can cause briefly. They are reported only if a second check confirms
     * them.
     */
    private static final Set<FindingCode> TRANSIENT_CODES = Set.of(
            FindingCode.NO_LEADER,
            FindingCode.NO_MEMBER,
            FindingCode.NO_VOTE,
            FindingCode.NODE_DEGRADED,
            FindingCode.LAG,
            FindingCode.SLOW_DISK,
            FindingCode.SLOW_NETWORK,
            FindingCode.WRITE_LATENCY,
            FindingCode.WRITES_FAIL,
            FindingCode.CACHE_HIT_RATE);

    @Option(names = "--node", paramLabel = "ID", description = "Check only this node.")
    private String node;

    @Option(names = "--no-hosts", description = "Query only the agents and skip the host checks.")
    private boolean noHosts;

    @Option(
            names = "--fix",
            description = {
                "Apply safe repairs: start services, take snapshots, undrain nodes and correct the"
                        + " ownership of data files. The plan is shown first. A node is started or undrained"
                        + " only if the leader confirms that no unfinished operation is responsible for it."
            })
    private boolean fix;

    @Mixin
    private ChangeOptions change;

    private boolean showKeys = true;

    private record DoctorReport(
            boolean healthy,
            int nodes,
            List<DoctorFinding> findings,
            List<String> remarks,
            List<String> notExamined,
            List<ClusterNote> notes) {}

    /** Returns a command whose output contains no keys, so that it can be shared in a support bundle. */
    public static DoctorCommand withoutKeys(boolean checkHosts) {
        DoctorCommand command = new DoctorCommand();
        command.showKeys = false;
        command.noHosts = !checkHosts;
        return command;
    }

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        invocation.tolerateOtherCluster();
        Duration time = invocation
                .explicitTimeout()
                .filter(given -> given.compareTo(DEADLINE) > 0)
                .orElse(DEADLINE);
        TimedCollector collector = new TimedCollector(Deadline.in(time));
        Examination examination;
        try (ProgressBar progress =
                invocation.output().waiting("examining " + invocation.context().name())) {
            progress.tick();
            examination = examine(invocation, collector, time);
        }
        List<DoctorFinding> findings = examination.diagnosis().findings();
        invocation.print(examination.report(invocation.context()));
        invocation.client().failFast(false);
        AutomaticRepair repair = new AutomaticRepair(invocation, examination.facts(), findings);
        if (fix && !findings.isEmpty()) {
            invocation.changeOptions(change);
            repair.run();
        } else if (repair.isPossible()) {
            invocation.info("raftkvctl doctor --fix can repair some of these problems; it shows its plan first");
        }
        return findings.isEmpty() ? ExitCode.OK : ExitCode.UNHEALTHY;
    }

    @Override
    protected boolean isMutating() {
        return fix && super.isMutating();
    }

    private record Examination(
            ClusterFacts facts, DoctorDiagnosis diagnosis, List<String> remarks, List<ClusterNote> notes) {
        CommandReport report(Context context) {
            boolean healthy = diagnosis.findings().isEmpty();
            CommandReport report = CommandReport.of(
                    "DoctorReport",
                    new DoctorReport(
                            healthy, facts.nodes().size(), diagnosis.findings(), remarks, facts.silences(), notes));
            diagnosis.findings().forEach(finding -> report.name(finding.code()));
            FindingPrinter printer = new FindingPrinter(report);
            Set<String> printed = new HashSet<>();
            for (DoctorFinding finding : diagnosis.problems()) {
                printer.print(finding.finding(), printed.add(finding.meaning()) ? finding.meaning() : null);
                if (printed.add(finding.page())) {
                    report.line(
                            Cell.of("     more: ", TextStyle.FAINT),
                            command("raftkvctl runbook show %s", finding.page()));
                }
            }
            printer.printContainerAdvice(context);
            notes.forEach(note -> note.addTo(report));
            remarks.forEach(line -> report.wrappedLine(INDENT, Cell.of("NOTE ", TextStyle.STRONG), line));
            facts.silences().forEach(line -> report.wrappedLine(INDENT, Cell.of("SKIP ", TextStyle.STRONG), line));
            String nodes = facts.nodes().size() + (facts.nodes().size() == 1 ? " node" : " nodes");
            return report.line(
                    healthy ? health() : diagnosis.problems().size() + " found",
                    "  " + nodes + " of " + facts.status().name() + " examined");
        }

        private Cell health() {
            return facts.silences().isEmpty()
                    ? Cell.of("no problems found", TextStyle.GOOD)
                    : Cell.of("no problems found, but some checks were skipped", TextStyle.WARNING);
        }
    }

    private Examination examine(Invocation invocation, TimedCollector collector, Duration time) {
        Deadline lastRecheck = Deadline.in(time.dividedBy(3));
        ClusterStatus status = probe(invocation, collector);
        List<Supplier<List<DoctorFinding>>> pending = startClusterChecks(invocation, status, collector);
        Supplier<List<ClusterNote>> notes = collector.start(
                "whether the cluster is secured",
                List.of(),
                () -> ClusterNote.of(invocation.context(), invocation.hosts(), invocation::agentOf, status));
        FactCollector source = new FactCollector(invocation, collector, Optional.ofNullable(node), !noHosts);
        ClusterFacts first = source.collect(status);
        boolean rechecks = !lastRecheck.isExpired()
                && ClusterChecks.of(invocation, first).stream()
                        .map(DoctorFinding::kind)
                        .anyMatch(TRANSIENT_CODES::contains);
        ClusterFacts facts = rechecks ? source.collect(probe(invocation, collector)) : first;

        pending.add(collector.start("your token", List.of(), () -> TokenCheck.of(invocation, facts.nodes())));
        if (node == null && facts.status().hasLeader()) {
            pending.add(collector.start("the CA", List.of(), () -> CaRotationCheck.of(invocation)));
            pending.add(collector.start(
                    "the etcd API",
                    List.of(),
                    () -> EtcdCheck.of(invocation.client(), facts.nodes(), collector::skip)));
        }
        NodeHistories histories = collector
                .start(
                        "the node history",
                        new NodeHistories(List.of(), List.of(), Instant.now()),
                        () -> NodeHistories.of(invocation, facts))
                .get();
        HistoryCheckResult history =
                HistoryChecks.of(facts, histories, ClusterChecks.of(invocation, facts), ZoneId.systemDefault());
        List<DoctorFinding> findings = new ArrayList<>(collector
                .start(
                        "the clients' usage",
                        history.findings(),
                        () -> ClientUsageCheck.extend(invocation, facts, history.findings(), showKeys, collector::skip))
                .get());
        pending.forEach(check -> findings.addAll(check.get()));
        DoctorDiagnosis diagnosis = DoctorDiagnosis.of(invocation, facts, findings, collector);
        List<ClusterNote> found = notes.get();
        return new Examination(
                facts.withSilences(collector.skipped()),
                diagnosis,
                Stream.concat(facts.remarks().stream(), history.remarks().stream())
                        .toList(),
                found);
    }

    private ClusterStatus probe(Invocation invocation, TimedCollector collector) {
        ClusterStatus status = invocation
                .clusterProbe()
                .collectBy(Deadline.in(collector
                        .deadline()
                        .remaining()
                        .multipliedBy(PROBE_PERCENT)
                        .dividedBy(100)));
        if (node != null && status.nodes().stream().map(NodeStatus::id).noneMatch(node::equals)) {
            throw CtlException.notFound("there is no node '" + node + "'", "raftkvctl node list");
        }
        // Without a leader, every request would be retried until its timeout.
        invocation.client().failFast(!status.hasLeader());
        return status;
    }

    /** Starts the checks that need only the status. */
    private List<Supplier<List<DoctorFinding>>> startClusterChecks(
            Invocation invocation, ClusterStatus status, TimedCollector collector) {
        Map<String, Supplier<List<DoctorFinding>>> checks = new LinkedHashMap<>();
        checks.put("the backups", () -> RepositoryChecks.of(invocation, status, collector::skip));
        if (status.hasLeader()) {
            checks.put("continuous backup", () -> ContinuousBackupCheck.of(invocation.client()));
            checks.put(
                    "the removed voters",
                    () -> ClusterChecks.checkRedundancy(invocation, status).stream()
                            .toList());
        }
        if (node == null && status.hasLeader()) {
            checks.put("the former members", () -> FormerMemberCheck.of(invocation, status));
            checks.put("the sessions", () -> SessionCheck.of(invocation.client(), collector::skip));
            checks.put("the former hosts", () -> FormerHostCheck.of(invocation, status, collector::skip));
            checks.put("the log's timestamps", () -> LogClockCheck.of(invocation, status.clusterId()));
        }
        List<Supplier<List<DoctorFinding>>> pending = new ArrayList<>();
        checks.forEach((subject, check) -> pending.add(collector.start(subject, List.of(), check)));
        return pending;
    }
}
