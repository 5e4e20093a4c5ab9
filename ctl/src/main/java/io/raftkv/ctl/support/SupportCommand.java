package io.raftkv.ctl.support;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import picocli.CommandLine.Command;

/** {@code raftkvctl support}. */
@Command(name = "support", description = "Collect what support needs.")
public final class SupportCommand extends CtlCommand {
    @Override
    protected ExitCode run(Invocation invocation) {
        return ExitCode.FAILURE;
    }
}
