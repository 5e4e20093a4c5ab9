package io.raftkv.ctl.cli;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The base class for commands that only group subcommands. Running one alone is a usage error that lists the
 * subcommands.
 */
public abstract class GroupCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public final void run() {
        throw new ParameterException(
                spec.commandLine(),
                "'" + spec.qualifiedName() + "' requires a subcommand: "
                        + String.join(", ", Subcommands.visibleNames(spec)));
    }
}
