package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Deadline;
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
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
                        + " ownership of data files. The plan is shown first. Nodes that an unfinished"
                        + " operation is responsible for are not started or undrained."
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
        ClusterFacts facts;
        List<DoctorFinding> findings;
        DoctorDiagnosis diagnosis;
        List<String> remarks;
        try (ProgressBar progress = invocation
                        .output()
                        .waiting("examining " + invocation.context().name());
                InterimFindings ignored = new InterimFindings(invocation)) {
            progress.tick();
            Deadline slow = Deadline.in(InterimFindings.DELAY);
            facts = collectFacts(invocation);
            findings = findings(invocation, facts);
            boolean urgent = slow.isExpired() && !facts.status().hasLeader();
            if (!urgent && findings.stream().anyMatch(finding -> TRANSIENT_CODES.contains(finding.code()))) {
                facts = collectFacts(invocation);
                findings = findings(invocation, facts);
            }
            List<String> skipped = new ArrayList<>();
            remarks = new ArrayList<>(facts.remarks());
            if (urgent) {
                skipped.add("the node history and the clients' usage were not checked, because responses are slow");
            } else {
                HistoryCheckResult history =
                        HistoryChecks.of(facts, NodeHistories.of(invocation, facts), findings, ZoneId.systemDefault());
                remarks.addAll(history.remarks());
                findings = new ArrayList<>(
                        ClientUsageCheck.extend(invocation, facts, history.findings(), showKeys, skipped::add));
            }
            if (node == null && facts.status().hasLeader()) {

                findings.addAll(FormerMemberCheck.of(invocation, facts.status()));
                findings.addAll(SessionCheck.of(invocation.client(), skipped::add));
                findings.addAll(EtcdCheck.of(invocation.client(), facts.nodes(), skipped::add));
                findings.addAll(FormerHostCheck.of(invocation, facts.status(), skipped::add));
                findings.addAll(LogClockCheck.of(invocation, facts.status().clusterId()));
            }
            facts = facts.withSilences(skipped);
            diagnosis = DoctorDiagnosis.of(invocation, facts, findings);
            findings = diagnosis.findings();
        }
        invocation.print(report(
                invocation.context(),
                facts,
                diagnosis,
                remarks,
                ClusterNote.of(invocation.context(), invocation.hosts(), invocation::agentOf, facts.status())));
        invocation.client().failFast(false);
        AutomaticRepair repair = new AutomaticRepair(invocation, findings);
        if (fix && !findings.isEmpty()) {
            repair.run(change);
        } else if (repair.isPossible()) {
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

    /** Runs the checks and returns their findings in no particular order. */
    private static List<DoctorFinding> findings(Invocation invocation, ClusterFacts facts) {
        List<DoctorFinding> all = new ArrayList<>(ClusterChecks.of(invocation, facts));
        for (NodeFacts each : facts.nodes()) {
            all.addAll(AgentChecks.of(invocation, each));
            all.addAll(HostChecks.of(invocation, each));
        }
        return all;
    }

    private static CommandReport report(
            Context context,
            ClusterFacts facts,
            DoctorDiagnosis diagnosis,
            List<String> remarks,
            List<ClusterNote> notes) {
        boolean healthy = diagnosis.findings().isEmpty();
        CommandReport report = CommandReport.of(
                "DoctorReport",
                new DoctorReport(
                        healthy, facts.nodes().size(), diagnosis.findings(), remarks, facts.silences(), notes));
        diagnosis.findings().forEach(finding -> report.name(finding.code()));
        FindingPrinter printer = new FindingPrinter(report);
        for (DoctorFinding finding : diagnosis.problems()) {
            printer.print(finding.finding(), finding.meaning());
            report.line(Cell.of("     more: ", TextStyle.FAINT), "raftkvctl runbook show " + finding.page());
        }
        printer.printContainerAdvice(context);
        notes.forEach(note -> note.addTo(report));
        Stream.concat(remarks.stream(), facts.silences().stream())
                .forEach(line -> report.wrappedLine(INDENT, Cell.of("     " + line, TextStyle.FAINT)));
        String nodes = facts.nodes().size() + (facts.nodes().size() == 1 ? " node" : " nodes");
        return report.line(
                healthy ? health(facts) : diagnosis.problems().size() + " found",
                "  " + nodes + " of " + facts.status().name() + " examined");
    }

    private static Cell health(ClusterFacts facts) {
        return facts.silences().isEmpty()
                ? Cell.of("no problems found", TextStyle.GOOD)
                : Cell.of("no problems found, but some checks were skipped", TextStyle.WARNING);
    }
}
