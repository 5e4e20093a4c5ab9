package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.ConfirmationPrompt;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.ClusterNote;
import io.raftkv.ctl.service.history.FindingStartTimeEstimator;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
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
            "Exits with code 10 if a problem is found."
        },
        footer = {"raftkvctl doctor", "raftkvctl doctor --node node2", "raftkvctl doctor --fix"})
public final class DoctorCommand extends CtlCommand {
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(3);
    private static final int INDENT = 5;
    private static final Comparator<DoctorFinding> FAILURES_FIRST =
            Comparator.comparing(finding -> finding.severity() != FindingSeverity.FAILURE);

    /**
     * Findings that an election or a busy machine can cause briefly. They are reported only if a second check confirms
     * them.
     */
    private static final Set<String> TRANSIENT_CODES = Set.of(
            "NO_LEADER",
            "NO_MEMBER",
            "NO_VOTE",
            "NODE_DEGRADED",
            "LAG",
            "SLOW_DISK",
            "SLOW_NETWORK",
            "WRITE_LATENCY",
            "WRITES_FAIL",
            "CACHE_HIT_RATE");

    @Option(names = "--node", paramLabel = "ID", description = "Check only this node.")
    private String node;

    @Option(names = "--no-hosts", description = "Query only the agents and skip the host checks.")
    private boolean noHosts;

    @Option(
            names = "--fix",
            description = {
                "Apply safe repairs: start services, take snapshots, undrain nodes and correct the"
                        + " ownership of data files. The plan is shown first."
            })
    private boolean fix;

    @Mixin
    private ChangeOptions change;

    private record DoctorReport(
            boolean healthy,
            int nodes,
            List<DoctorFinding> findings,
            List<String> remarks,
            List<String> notExamined,
            List<ClusterNote> notes) {}

    /** Returns a command that queries only the agents. */
    public static DoctorCommand withoutHosts() {
        DoctorCommand command = new DoctorCommand();
        command.noHosts = true;
        return command;
    }

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        ClusterFacts facts;
        List<DoctorFinding> findings;
        List<String> remarks;
        try (ProgressBar progress =
                invocation.output().waiting("examining " + invocation.context().name())) {
            progress.tick();
            facts = collectFacts(invocation);
            findings = findings(invocation, facts);
            if (findings.stream().anyMatch(finding -> TRANSIENT_CODES.contains(finding.code()))) {
                facts = collectFacts(invocation);
                findings = findings(invocation, facts);
            }
            HistoryCheckResult history =
                    HistoryChecks.of(facts, NodeHistories.of(invocation, facts), findings, ZoneId.systemDefault());
            findings = new ArrayList<>(history.findings());
            if (node == null && facts.status().hasLeader()) {
                List<String> skipped = new ArrayList<>();
                // These come first, because adding a former member back may also resolve the warnings about voters.
                findings.addAll(0, FormerMemberCheck.of(invocation, facts.status()));
                findings.addAll(SessionCheck.of(invocation.client(), skipped::add));
                findings.addAll(EtcdCheck.of(invocation.client(), facts.nodes(), skipped::add));
                findings.addAll(FormerHostCheck.of(invocation, facts.status(), skipped::add));
                findings.addAll(BackupLagCheck.of(invocation.client()));
                findings.addAll(LogClockCheck.of(invocation, facts.status().clusterId()));
                findings.sort(FAILURES_FIRST);
                facts = facts.withSilences(skipped);
            }
            remarks = Stream.concat(facts.remarks().stream(), history.remarks().stream())
                    .toList();
        }
        invocation.print(report(
                facts,
                findings,
                remarks,
                ClusterNote.of(invocation.context(), invocation.hosts(), invocation::agentOf, facts.status())));
        if (fix && !findings.isEmpty()) {
            repair(invocation, findings);
        } else if (!fixes(findings).isEmpty()) {
            invocation.info("raftkvctl doctor --fix can repair some of these problems; it shows its plan first");
        }
        return findings.isEmpty() ? ExitCode.OK : ExitCode.UNHEALTHY;
    }

    @Override
    protected boolean isMutating() {
        return fix && super.isMutating();
    }

    private ClusterFacts collectFacts(Invocation invocation) {
        ClusterFacts facts = ClusterFacts.of(invocation, Optional.ofNullable(node), SAMPLE_INTERVAL, !noHosts);
        if (node != null && facts.nodes().isEmpty()) {
            throw new CtlException(ExitCode.NOT_FOUND, "there is no node '" + node + "'", "raftkvctl node list");
        }
        return facts;
    }

    /** Runs the checks and returns one finding per problem, most severe first. */
    private static List<DoctorFinding> findings(Invocation invocation, ClusterFacts facts) {
        List<DoctorFinding> all = new ArrayList<>(ClusterChecks.of(invocation, facts));
        for (NodeFacts each : facts.nodes()) {
            all.addAll(AgentChecks.of(invocation, each));
            all.addAll(HostChecks.of(invocation, each));
        }
        Set<String> findingKeys =
                all.stream().map(finding -> finding.code() + finding.node()).collect(Collectors.toSet());
        all.removeIf(finding -> isExplained(finding, facts, findingKeys));
        all.sort(FAILURES_FIRST);
        return all;
    }

    /**
     * Returns whether another finding or a running operation explains this finding.
     *
     * @param findingKeys the code and node of each finding
     */
    private static boolean isExplained(DoctorFinding finding, ClusterFacts facts, Set<String> findingKeys) {
        String node = finding.node();
        return switch (finding.code()) {
            case "NODE_DOWN" ->
                Stream.of("SERVICE_DOWN", "PORT_TAKEN", "DATA_OWNER")
                        .anyMatch(code -> findingKeys.contains(code + node));
            case "NODE_DEGRADED" -> {
                List<HealthProblem> problems =
                        facts.status().node(node).map(NodeStatus::problems).orElse(List.of());
                boolean awaitingLeader =
                        problems.stream().allMatch(problem -> problem.code().equals(HealthProblem.NO_LEADER));
                yield awaitingLeader
                                && (findingKeys.contains("NO_LEADER" + null) || findingKeys.contains("NO_VOTE" + node))
                        || problems.size() == 1 && findingKeys.contains("DISK_RESERVE" + node)
                        || problems.stream().allMatch(DivergenceCheck::isDivergence)
                                && findingKeys.stream().anyMatch(code -> code.startsWith("DATA_DIFFERS"));
            }
            case "NO_VOTE" -> findingKeys.contains("DATA_DIFFERS" + node);
            case "EVEN_VOTERS", "HALF_CLOSED" -> facts.work().isPresent();
            case "LAG" -> findingKeys.contains("MEMBERSHIP_CHANGE" + node);
            case "WRITES_FAIL" -> findingKeys.contains("NODE_DRAINED" + node);
            default -> false;
        };
    }

    private static CommandReport report(
            ClusterFacts facts, List<DoctorFinding> findings, List<String> remarks, List<ClusterNote> notes) {
        boolean healthy = findings.isEmpty();
        CommandReport report = CommandReport.of(
                "DoctorReport",
                new DoctorReport(healthy, facts.nodes().size(), findings, remarks, facts.silences(), notes));
        for (DoctorFinding finding : findings) {
            boolean failure = finding.severity() == FindingSeverity.FAILURE;
            report.wrappedLine(
                    INDENT,
                    failure ? Cell.of("FAIL ", TextStyle.BAD) : Cell.of("WARN ", TextStyle.WARNING),
                    finding.code(),
                    finding.node() == null ? "" : " " + finding.node(),
                    ": ",
                    finding.evidence());
            FindingStartTimeEstimator.format(finding.finding())
                    .filter(since -> !finding.evidence().contains(since))
                    .ifPresent(since -> report.line(Cell.of("     since: ", TextStyle.FAINT), since));
            if (finding.meaning() != null) {
                report.wrappedLine(INDENT, "     " + finding.meaning());
            }
            if (finding.remedy() != null) {
                report.line(Cell.of("     try: ", TextStyle.FAINT), finding.remedy());
            }
            report.line(Cell.of("     more: ", TextStyle.FAINT), "raftkvctl runbook show " + finding.page())
                    .name(finding.code());
        }
        notes.forEach(note -> note.addTo(report));
        Stream.concat(remarks.stream(), facts.silences().stream())
                .forEach(line -> report.wrappedLine(INDENT, Cell.of("     " + line, TextStyle.FAINT)));
        String nodes = facts.nodes().size() + (facts.nodes().size() == 1 ? " node" : " nodes");
        return report.line(
                healthy ? health(facts) : findings.size() + " found",
                "  " + nodes + " of " + facts.status().name() + " examined");
    }

    private static Cell health(ClusterFacts facts) {
        return facts.silences().isEmpty()
                ? Cell.of("no problems found", TextStyle.GOOD)
                : Cell.of("no problems found, but some checks were skipped", TextStyle.WARNING);
    }

    /**
     * Returns the applicable fixes. A drained node that also has a failure stays drained, because it was drained for a
     * reason.
     */
    private static List<AutomaticFix> fixes(List<DoctorFinding> findings) {
        return findings.stream()
                .filter(finding -> !finding.code().equals("NODE_DRAINED")
                        || findings.stream()
                                .noneMatch(other -> other.severity() == FindingSeverity.FAILURE
                                        && Objects.equals(other.node(), finding.node())))
                .flatMap(finding -> finding.automaticFix().stream())
                .toList();
    }

    private void repair(Invocation invocation, List<DoctorFinding> findings) throws IOException {
        List<AutomaticFix> fixes = fixes(findings);
        if (fixes.isEmpty()) {
            invocation.info("none of these problems can be repaired automatically");
            return;
        }
        requireLeaseFree(invocation);
        List<String> steps =
                fixes.stream().map(AutomaticFix::description).distinct().toList();
        Plan plan = new Plan("Repair " + invocation.context().name(), steps, List.of());
        if (!new ConfirmationPrompt(invocation, change).confirm(plan)) {
            return;
        }
        for (String step : steps) {
            AutomaticFix repair = fixes.stream()
                    .filter(each -> each.description().equals(step))
                    .findFirst()
                    .orElseThrow();
            try {
                repair.action().run();
                invocation.success(step);
            } catch (CtlException e) {
                invocation.output().failed(step + ": " + e.getMessage());
            }
        }
        invocation.info("to check again: raftkvctl doctor");
    }

    /** Fails if an operation holds the lease, because a restore or restart may have stopped a service on purpose. */
    private static void requireLeaseFree(Invocation invocation) {
        LeaseResponse lease;
        try {
            lease = invocation.client().lease();
        } catch (CtlException leaseUnknown) {
            return;
        }
        if (lease.held()) {
            throw new CtlException(
                    ExitCode.LOCKED,
                    lease.holder() + " is changing the cluster: " + lease.operation() + "; nothing was changed",
                    "retry when that operation has finished: raftkvctl lease show");
        }
    }
}
