package io.raftkv.ctl.feature.report;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.context.PrometheusEndpoint;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.cli.PrometheusOptions;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl report}. */
@Command(
        name = "report",
        description = {
            "Run the maintenance checklist and report which tasks are due.",
            "The checklist has daily, weekly, monthly and quarterly items. Each item shows a"
                    + " measurement, a trend and a verdict. Manual tasks refer to their runbooks.",
            "Exits with code 10 if an item is due. Code 3 means that no item was found to be due, but a node, a"
                    + " repository or Prometheus could not be queried."
        },
        footer = {
            "raftkvctl report",
            "raftkvctl report --since 7d --html report.html",
            "raftkvctl report --done security,docs"
        })
public final class ReportCommand extends CtlCommand {
    private static final Duration DEFAULT_PERIOD = Duration.ofDays(30);

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Start of the reporting period: " + TimeRange.FORMATS_HELP + " (default: 30d).")
    private String since;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Also write the report, with charts, to a self-contained HTML file.")
    private Path html;

    @Option(names = "--only-if-due", description = "Print nothing if the exit code is 0, so that cron sends no mail.")
    private boolean onlyIfDue;

    @Option(
            names = "--done",
            paramLabel = "ITEM",
            split = ",",
            completionCandidates = ChecklistItemIds.class,
            description = "Mark these items as completed or reviewed instead of generating a report:"
                    + " ${COMPLETION-CANDIDATES}.")
    private List<String> done;

    @Option(
            names = "--max-backup-age",
            paramLabel = "TIME",
            defaultValue = "26h",
            description = "Report a backup as due if the latest verified backup is older than this (default: 26h).")
    private String maxBackupAge;

    @Option(
            names = "--no-hosts",
            description = "Do not connect to hosts. By default, if a node is down, its"
                    + " recorded metrics and events are read from its host.")
    private boolean noHosts;

    @Mixin
    private RepositoryOption repository;

    @Mixin
    private PrometheusOptions prometheus;

    private record SignedOff(List<ChecklistItem> items, long atMillis, String by) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        return done == null ? report(invocation) : signOff(invocation);
    }

    private ExitCode report(Invocation invocation) throws IOException {
        try (OutputFile page = html == null ? null : openPage(invocation)) {
            return report(invocation, Optional.ofNullable(page));
        }
    }

    private OutputFile openPage(Invocation invocation) throws IOException {
        if (Files.isDirectory(html)) {
            throw CtlException.usage("--html: " + html + " is a directory", "--html report.html");
        }
        return invocation.output().openFile(html, OutputMode.DEFAULT);
    }

    private ExitCode report(Invocation invocation, Optional<OutputFile> page) throws IOException {
        TimeRange period = period();
        Duration maxAge = OptionValueParser.parse("--max-backup-age", () -> HumanDuration.parse(maxBackupAge));

        Optional<PrometheusEndpoint> server = prometheus.server(invocation);
        ReportData reportData;
        try (ProgressBar progress =
                invocation.output().waiting("checking " + invocation.context().name())) {
            progress.tick();
            ClusterStatus status = invocation.clusterProbe().collectWithRetry();
            Optional<String> id = clusterId(invocation, status);
            if (id.isEmpty()) {
                invocation.warn("no node reported the cluster ID, so this report does not include your sign-offs");
            }
            reportData = new ReportCollector(invocation, status, period)
                    .collect(
                            !noHosts,
                            server,
                            new BackupSummaryCollector(invocation, id, maxAge).collect(repository),
                            id.map(known -> new SignOffStore(invocation.environment(), known).read(invocation::warn))
                                    .orElse(Map.of()));
        }
        MaintenanceReport maintenanceReport = MaintenanceReport.of(
                reportData,
                invocation
                        .globalOptions()
                        .contextName()
                        .map(name -> command(" --context %s", name))
                        .orElse(""));
        boolean silent = onlyIfDue && maintenanceReport.exitCode() == ExitCode.OK;
        if (!silent) {
            invocation.print(maintenanceReport.report(
                    reportData.zone(), invocation.output().format()));
        }
        if (page.isPresent()) {
            page.get()
                    .commit(HtmlReportRenderer.render(maintenanceReport, reportData)
                            .getBytes(StandardCharsets.UTF_8));
            if (!silent) {
                invocation.info("HTML report: " + html);
            }
        }
        return maintenanceReport.exitCode();
    }

    /** Returns the report period, limited to the node history's retention. */
    private TimeRange period() {
        Instant now = Instant.now();
        TimeRange requested = TimeRange.parse(since, null, DEFAULT_PERIOD, now, ZoneId.systemDefault());
        return new TimeRange(
                Collections.max(List.of(requested.since(), now.minus(HistoryResolution.HOUR.retention()))), now);
    }

    private ExitCode signOff(Invocation invocation) throws IOException {
        if (html != null) {
            throw CtlException.usage("--done cannot be combined with --html, because it does not generate a report");
        }
        List<ChecklistItem> items = OptionValueParser.parse(
                "--done",
                () -> done.stream().map(ChecklistItem::fromId).distinct().toList());
        String id = clusterId(invocation, invocation.clusterProbe().collect())
                .orElseThrow(() -> CtlException.failure(
                        "no node reported the cluster ID, so nothing was recorded", "raftkvctl status"));
        OperatorIdentity self = OperatorIdentity.of(invocation.environment());
        SignOff signOff =
                new SignOff(System.currentTimeMillis(), Objects.requireNonNullElse(self.sudoUser(), self.user()));
        CommandReport report = CommandReport.of("SignOff", new SignedOff(items, signOff.atMillis(), signOff.by()));
        for (ChecklistItem checklistItem : items) {
            new SignOffStore(invocation.environment(), id).record(checklistItem, signOff);
            report.line(
                            checklistItem.title(),
                            ": signed off for ",
                            invocation.context().name())
                    .name(checklistItem.toString());
        }
        invocation.print(report);
        return ExitCode.OK;
    }

    private static Optional<String> clusterId(Invocation invocation, ClusterStatus status) {
        return Optional.ofNullable(status.clusterId()).or(invocation::pinnedCluster);
    }
}
