package io.raftkv.ctl.timeline;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.PrometheusOptions;
import io.raftkv.ctl.cluster.ClusterStatus;
import io.raftkv.ctl.output.Stretch;
import io.raftkv.ctl.past.NodePast;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkvctl timeline}. */
@Command(
        name = "timeline",
        description = {
            "Tell what happened, oldest first: failures, leader changes, operations, outages, deletions and alerts.",
            "What belongs together, such as the restarts of an upgrade, is one line. For a post-mortem: -o markdown.",
            "Exit 3 if a node or Prometheus could not be asked. The notes at the end say what is missing."
        })
public final class TimelineCommand extends CtlCommand {
    private static final Duration USUAL = Duration.ofHours(24);

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Begin at this time: " + Stretch.FORMS + " (default: 24h before the end).")
    private String since;

    @Option(names = "--until", paramLabel = "TIME", description = "End at this time (default: now).")
    private String until;

    @Option(names = "--all", description = "Fold nothing: show each event, command and request in a line of its own.")
    private boolean all;

    @Mixin
    private PrometheusOptions prometheus;

    @Override
    protected ExitCode run(Invocation invocation) {
        Instant now = Instant.now();
        ZoneId zone = ZoneId.systemDefault();
        Stretch stretch = Stretch.parse(since, until, USUAL, now, zone);
        ClusterStatus status = invocation.survey().take();
        Inquiry inquiry = new Inquiry(invocation, status, stretch, now);
        Sources sources = inquiry.ask(prometheus.server(invocation));
        List<Entry> entries = all ? Story.unfolded(sources, stretch) : Story.folded(sources, stretch);
        invocation.print(
                new TimelineReport(invocation.context().name(), stretch, zone, sources, inquiry.gaps()).of(entries));
        boolean whole = inquiry.gaps().stream().allMatch(gap -> gap.reason().equals(NodePast.TOO_OLD));
        return whole ? ExitCode.OK : ExitCode.PARTIAL;
    }
}
