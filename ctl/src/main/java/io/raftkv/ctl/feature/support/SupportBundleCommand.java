package io.raftkv.ctl.feature.support;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl support bundle}. */
@Command(
        name = "bundle",
        description = {
            "Collect diagnostic data from all nodes into one archive.",
            "The archive contains logs, node history (recorded metrics and events), settings, metrics and thread"
                    + " dumps. It contains no keys, values or secrets, and is not uploaded anywhere. If a node is"
                    + " down and you have SSH access to its host, its log and history are still collected.",
            "All parts are collected in parallel. The timeout is 10s for agents and 45s for hosts;"
                    + " --timeout overrides both.",
            "Exits with code 3 if parts are missing. The archive is still written, and its README.txt lists"
                    + " the missing parts."
        },
        footer = {"raftkvctl support bundle", "raftkvctl support bundle incident.tar.gz --since 12h"})
final class SupportBundleCommand extends CtlCommand {
    /** Long enough for the doctor command's second check of a cluster with a hung node. */
    private static final Duration DEADLINE = Duration.ofSeconds(45);

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description =
                    "The .tar.gz file to create, or a directory to create it in (default: the current directory).")
    private Path target;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            defaultValue = "7d",
            description = "Include logs, audit logs and per-minute metrics since this time: " + TimeRange.FORMATS_HELP
                    + " (default: 7d).")
    private String since;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        invocation.tolerateOtherCluster();
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Instant from = TimeRange.parse(since, null, Duration.ZERO, now, ZoneId.systemDefault())
                .since();
        Duration deadline = invocation.explicitTimeout().orElse(DEADLINE);
        String context = invocation.context().name();
        try (BundleArchiveWriter file =
                BundleArchiveWriter.prepare(target == null ? Path.of("") : target, context, now)) {
            SupportBundle bundle = new SupportBundle(context, now, from, collect(invocation, from, deadline));
            invocation.print(bundle.report(file.path(), file.write(bundle.files()), deadline));
            return bundle.isComplete() ? ExitCode.OK : ExitCode.PARTIAL;
        }
    }

    private static List<CollectedPart> collect(Invocation invocation, Instant since, Duration deadline) {
        try (InterruptHook ignored =
                InterruptHook.withMessage(invocation.output(), () -> "interrupted; nothing was written")) {
            invocation.info("collecting from " + invocation.context().name() + "; parts that take longer than "
                    + HumanDuration.format(deadline) + " are skipped");
            ClusterStatus status = invocation.clusterProbe().collect();
            List<BundlePart> parts = new ArrayList<>(new LocalBundleParts(invocation, status, since).all(deadline));
            parts.addAll(NodeBundleParts.of(invocation, status, since));
            return CollectedPart.collectAll(parts, deadline);
        }
    }
}
