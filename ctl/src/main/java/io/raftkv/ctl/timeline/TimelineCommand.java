package io.raftkv.ctl.timeline;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import picocli.CommandLine.Command;

/** {@code raftkvctl timeline}. */
@Command(name = "timeline", description = "Tell what happened.")
public final class TimelineCommand extends CtlCommand {
    @Override
    protected ExitCode run(Invocation invocation) {
        return ExitCode.FAILURE;
    }
}
