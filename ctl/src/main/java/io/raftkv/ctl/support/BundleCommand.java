package io.raftkv.ctl.support;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cluster.ClusterStatus;
import io.raftkv.ctl.output.HumanDuration;
import io.raftkv.ctl.output.StopRequest.Interruption;
import io.raftkv.ctl.output.Stretch;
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

/** {@code raftkvctl support bundle}. */
@Command(
        name = "bundle",
        description = {
            "Write the logs, history, settings, metrics and thread dumps of all nodes into one archive.",
            "It contains no keys, values or secrets, and is sent nowhere. A node that is down still gives its log and"
                    + " history, if you have ssh access to its machine.",
            "All parts are collected at once. Agents get 10s to answer and machines 45s; --timeout sets both.",
            "Exit 3 if parts are missing. The archive is written all the same, and its README.txt lists them."
        })
final class BundleCommand extends CtlCommand {
    /** Long enough for the second look that doctor takes at a cluster with a node that hangs. */
    private static final Duration DEADLINE = Duration.ofSeconds(45);

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "A new file that ends in .tar.gz, or a directory for one (default: the current directory).")
    private Path target;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            defaultValue = "7d",
            description =
                    "Where logs, audit trails and the history by minute begin: " + Stretch.FORMS + " (default: 7d).")
    private String since;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Instant from = Stretch.parse(since, null, Duration.ZERO, now, ZoneId.systemDefault())
                .since();
        Duration deadline = invocation.givenTimeout().orElse(DEADLINE);
        String context = invocation.context().name();
        try (BundleFile file = BundleFile.prepare(target == null ? Path.of("") : target, context, now)) {
            Bundle bundle = new Bundle(context, now, from, collect(invocation, from, deadline));
            invocation.print(bundle.report(file.path(), file.write(bundle.files())));
            return bundle.isComplete() ? ExitCode.OK : ExitCode.PARTIAL;
        }
    }

    private static List<Collected> collect(Invocation invocation, Instant since, Duration deadline) {
        try (Interruption ignored = Interruption.tell(invocation.output(), () -> "interrupted; nothing was written")) {
            invocation.say("collecting from " + invocation.context().name() + "; what takes longer than "
                    + HumanDuration.of(deadline) + " is left out");
            ClusterStatus status = invocation.survey().take();
            List<Part> parts = new ArrayList<>(new OwnParts(invocation, status, since).all(deadline));
            parts.addAll(NodeParts.of(invocation, status, since));
            return Collected.all(parts, deadline);
        }
    }
}
