package io.raftkv.ctl.feature.operation;

import io.raftkv.ctl.cli.GroupCommand;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl op} subcommands. */
@Command(
        name = "op",
        description = {
            "Show, resume or roll back operations.",
            "An operation is one run of a multi-step command, such as a restore. It is recorded on the machine that runs it"
                    + " and in the cluster, so another administrator can see it and finish it."
        },
        subcommands = {OpListCommand.class, OpShowCommand.class, OpResumeCommand.class, OpAbortCommand.class})
public final class OpCommand extends GroupCommand {}
