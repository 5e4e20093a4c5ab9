package io.raftkv.ctl.feature.revisions;

import io.raftkv.api.ExitCode;
import io.raftkv.api.kv.RevisionsResponse;
import io.raftkv.ctl.base.client.RevisionsClient;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import java.time.Duration;
import picocli.CommandLine.Command;

/** Implements {@code raftkvctl revisions status}. */
@Command(
        name = "status",
        description = "Show the readable revisions, and the history's size and limits.",
        footer = {"raftkvctl revisions status"})
final class RevisionsStatusCommand extends CtlCommand {
    private static final String KIND = "RevisionsStatus";

    @Override
    protected ExitCode run(Invocation invocation) {
        invocation.print(report(new RevisionsClient(invocation.client())));
        return ExitCode.OK;
    }

    static CommandReport report(RevisionsClient client) {
        return report(client.status());
    }

    private static CommandReport report(RevisionsResponse history) {
        CommandReport report = CommandReport.of(KIND, history).name(Long.toString(history.revision()));
        if (!history.enabled()) {
            return report.line("the revision history is disabled; to enable it: raftkvctl revisions enable");
        }
        return report.line("the revision history is enabled")
                .line("revisions  " + history.oldestRevision() + " to " + history.revision())
                .line("changes    " + history.changes())
                .line("size       " + HumanSize.format(history.bytes()) + " of " + HumanSize.format(history.maxBytes()))
                .line("max age    " + HumanDuration.format(Duration.ofMillis(history.maxAgeMs())));
    }
}
