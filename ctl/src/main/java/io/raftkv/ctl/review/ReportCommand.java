package io.raftkv.ctl.review;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import picocli.CommandLine.Command;

/** {@code raftkvctl report}. */
@Command(name = "report", description = "Go through the maintenance lists.")
public final class ReportCommand extends CtlCommand {
    @Override
    protected ExitCode run(Invocation invocation) {
        return ExitCode.FAILURE;
    }
}
