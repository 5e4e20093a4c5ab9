package io.raftkv.ctl.support;

import io.raftkv.ctl.cli.CtlCommand.GroupCommand;
import picocli.CommandLine.Command;

/** {@code raftkvctl support}. */
@Command(
        name = "support",
        description = "Collect what somebody else needs to help you.",
        subcommands = BundleCommand.class)
public final class SupportCommand extends GroupCommand {}
