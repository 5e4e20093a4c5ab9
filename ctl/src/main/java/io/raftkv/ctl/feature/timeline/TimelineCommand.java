package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.PrometheusOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl timeline}. */
@Command(
        name = "timeline",
        description = {
            "Show the cluster's events in chronological order.",
            "The timeline includes failures, leader changes, operations, outages, deletions and alerts. Related"
                    + " events, such as the restarts during an upgrade, are grouped into one line. Use '-o markdown'"
                    + " to paste the timeline into a postmortem.",
            "Exits with code 3 if a node or Prometheus could not be queried. Notes at the end of the output"
                    + " list the missing data."
        },
        footer = {
            "raftkvctl timeline",
            "raftkvctl timeline --since 2h --all",
            "raftkvctl timeline --since 'yesterday 23:00' --until 02:00 -o markdown"
        })
public final class TimelineCommand extends CtlCommand {
    private static final Duration DEFAULT_PERIOD = Duration.ofHours(24);

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Start of the period: " + TimeRange.FORMATS_HELP + " (default: 24h before --until).")
    private String since;

    @Option(names = "--until", paramLabel = "TIME", description = "End of the period (default: now).")
    private String until;

    @Option(names = "--all", description = "Disable grouping and show each event, command and request on its own line.")
    private boolean all;

    @Mixin
    private PrometheusOptions prometheus;

    @Override
    protected ExitCode run(Invocation invocation) {
        invocation.tolerateOtherCluster();
        Instant now = Instant.now();
        ZoneId zone = ZoneId.systemDefault();
        TimeRange timeRange = TimeRange.parse(since, until, DEFAULT_PERIOD, now, zone);
        ClusterStatus status = invocation.clusterProbe().collectWithRetry();
        status.requireUsableTlsFiles();
        TimelineCollector timelineCollector = new TimelineCollector(invocation, status, timeRange, now);
        TimelineSources sources = timelineCollector.collect(prometheus.server(invocation));
        List<TimelineEntry> entries =
                all ? TimelineBuilder.ungrouped(sources, timeRange) : TimelineBuilder.grouped(sources, timeRange);
        invocation.print(
                new TimelineFormatter(invocation.context().name(), timeRange, zone, sources, timelineCollector.gaps())
                        .render(entries, all || invocation.output().isVerbose()));
        return timelineCollector.isComplete() ? ExitCode.OK : ExitCode.PARTIAL;
    }
}
