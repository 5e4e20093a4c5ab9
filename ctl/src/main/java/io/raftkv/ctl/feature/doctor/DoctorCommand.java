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
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.ClusterNote;
import io.raftkv.ctl.service.history.ProblemStartTimes;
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

/** {@code raftkvctl doctor}. */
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
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final int INDENT = 5;

    /** An election or a busy machine can cause these for a moment. They are faults if a second look finds them, too. */
    private static final Set<String> MAY_PASS = Set.of(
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

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        ClusterFacts examination;
        List<DoctorFinding> complaints;
        List<String> remarks;
        try (ProgressBar progress =
                invocation.output().waiting("examining " + invocation.context().name())) {
            progress.tick();
            examination = examine(invocation);
            complaints = complaints(invocation, examination);
            if (complaints.stream().anyMatch(complaint -> MAY_PASS.contains(complaint.code()))) {
                examination = examine(invocation);
                complaints = complaints(invocation, examination);
            }
            HistoryCheckResult past = HistoryChecks.of(
                    examination, NodeHistories.of(invocation, examination), complaints, ZoneId.systemDefault());
            complaints = past.complaints();
            remarks = Stream.concat(examination.remarks().stream(), past.remarks().stream())
                    .toList();
        }
        invocation.print(report(
                examination,
                complaints,
                remarks,
                ClusterNote.of(invocation.context(), invocation.hosts(), invocation::agentOf, examination.status())));
        if (fix && !complaints.isEmpty()) {
            cure(invocation, complaints);
        } else if (!cures(complaints).isEmpty()) {
            invocation.say("raftkvctl doctor --fix can repair some of these problems; it shows its plan first");
        }
        return complaints.isEmpty() ? ExitCode.OK : ExitCode.UNHEALTHY;
    }

    @Override
    protected boolean changes() {
        return fix && super.changes();
    }

    private ClusterFacts examine(Invocation invocation) {
        ClusterFacts examination = ClusterFacts.of(invocation, Optional.ofNullable(node), INTERVAL, !noHosts);
        if (node != null && examination.nodes().isEmpty()) {
            throw new CtlException(ExitCode.NOT_FOUND, "there is no node '" + node + "'", "raftkvctl node list");
        }
        return examination;
    }

    /** The worst first, and each fault once. */
    private static List<DoctorFinding> complaints(Invocation invocation, ClusterFacts examination) {
        List<DoctorFinding> all = new ArrayList<>(ClusterChecks.of(invocation, examination));
        for (NodeFacts each : examination.nodes()) {
            all.addAll(AgentChecks.of(invocation, each));
            all.addAll(HostChecks.of(invocation, each));
        }
        Set<String> found = all.stream()
                .map(complaint -> complaint.code() + complaint.node())
                .collect(Collectors.toSet());
        all.removeIf(complaint -> isExplained(complaint, examination, found));
        all.sort(Comparator.comparing(complaint -> complaint.severity() == FindingSeverity.FAILURE ? 0 : 1));
        return all;
    }

    /**
     * Whether another complaint, or the work of somebody, says why this is so.
     *
     * @param found code and node of each complaint
     */
    private static boolean isExplained(DoctorFinding complaint, ClusterFacts examination, Set<String> found) {
        String node = complaint.node();
        return switch (complaint.code()) {
            case "NODE_DOWN" ->
                Stream.of("SERVICE_DOWN", "PORT_TAKEN", "DATA_OWNER").anyMatch(code -> found.contains(code + node));
            case "NODE_DEGRADED" -> {
                List<HealthProblem> problems = examination
                        .status()
                        .node(node)
                        .map(NodeStatus::problems)
                        .orElse(List.of());
                boolean waits =
                        problems.stream().allMatch(problem -> problem.code().equals(HealthProblem.NO_LEADER));
                yield waits && (found.contains("NO_LEADER" + null) || found.contains("NO_VOTE" + node))
                        || problems.size() == 1 && found.contains("DISK_RESERVE" + node)
                        || problems.stream().allMatch(DivergenceCheck::isAbout)
                                && found.stream().anyMatch(code -> code.startsWith("DATA_DIFFERS"));
            }
            case "NO_VOTE" -> found.contains("DATA_DIFFERS" + node);
            case "EVEN_VOTERS", "HALF_CLOSED" -> examination.work().isPresent();
            case "LAG" -> found.contains("MEMBERSHIP_CHANGE" + node);
            case "WRITES_FAIL" -> found.contains("NODE_DRAINED" + node);
            default -> false;
        };
    }

    private static CommandReport report(
            ClusterFacts examination, List<DoctorFinding> complaints, List<String> remarks, List<ClusterNote> notes) {
        boolean healthy = complaints.isEmpty();
        CommandReport report = CommandReport.of(
                "DoctorReport",
                new DoctorReport(
                        healthy, examination.nodes().size(), complaints, remarks, examination.silences(), notes));
        for (DoctorFinding complaint : complaints) {
            boolean failure = complaint.severity() == FindingSeverity.FAILURE;
            report.sentence(
                    INDENT,
                    failure ? Cell.of("FAIL ", TextStyle.BAD) : Cell.of("WARN ", TextStyle.WARNING),
                    complaint.code(),
                    complaint.node() == null ? "" : " " + complaint.node(),
                    ": ",
                    complaint.evidence());
            ProblemStartTimes.inWords(complaint.finding())
                    .filter(since -> !complaint.evidence().contains(since))
                    .ifPresent(since -> report.line(Cell.of("     since: ", TextStyle.FAINT), since));
            if (complaint.meaning() != null) {
                report.sentence(INDENT, "     " + complaint.meaning());
            }
            if (complaint.remedy() != null) {
                report.line(Cell.of("     try: ", TextStyle.FAINT), complaint.remedy());
            }
            report.line(Cell.of("     more: ", TextStyle.FAINT), "raftkvctl runbook show " + complaint.page())
                    .name(complaint.code());
        }
        notes.forEach(note -> note.addTo(report));
        Stream.concat(remarks.stream(), examination.silences().stream())
                .forEach(line -> report.sentence(INDENT, Cell.of("     " + line, TextStyle.FAINT)));
        String nodes = examination.nodes().size() + (examination.nodes().size() == 1 ? " node" : " nodes");
        return report.line(
                healthy ? health(examination) : complaints.size() + " found",
                "  " + nodes + " of " + examination.status().name() + " examined");
    }

    private static Cell health(ClusterFacts examination) {
        return examination.silences().isEmpty()
                ? Cell.of("no problems found", TextStyle.GOOD)
                : Cell.of("no problems found, but some checks were skipped", TextStyle.WARNING);
    }

    /** Whoever drained a node that something else is wrong with had a reason. */
    private static List<AutomaticFix> cures(List<DoctorFinding> complaints) {
        return complaints.stream()
                .filter(complaint -> !complaint.code().equals("NODE_DRAINED")
                        || complaints.stream()
                                .noneMatch(other -> other.severity() == FindingSeverity.FAILURE
                                        && Objects.equals(other.node(), complaint.node())))
                .flatMap(complaint -> complaint.cure().stream())
                .toList();
    }

    private void cure(Invocation invocation, List<DoctorFinding> complaints) throws IOException {
        List<AutomaticFix> cures = cures(complaints);
        if (cures.isEmpty()) {
            invocation.say("none of these problems can be repaired automatically");
            return;
        }
        requireNobodyAtWork(invocation);
        List<String> steps = cures.stream().map(AutomaticFix::words).distinct().toList();
        Plan plan = new Plan("Repair " + invocation.context().name(), steps, List.of());
        if (!new Confirmation(invocation, change).permits(plan)) {
            return;
        }
        for (String step : steps) {
            AutomaticFix cure = cures.stream()
                    .filter(each -> each.words().equals(step))
                    .findFirst()
                    .orElseThrow();
            try {
                cure.action().run();
                invocation.done(step);
            } catch (CtlException e) {
                invocation.output().failed(step + ": " + e.getMessage());
            }
        }
        invocation.say("to check again: raftkvctl doctor");
    }

    /** A service that is down may be so because somebody is restoring or restarting the nodes. */
    private static void requireNobodyAtWork(Invocation invocation) {
        LeaseResponse lease;
        try {
            lease = invocation.client().lease();
        } catch (CtlException nobodyCanTell) {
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
