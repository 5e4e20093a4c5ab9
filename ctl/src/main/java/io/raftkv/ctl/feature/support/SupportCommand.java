package io.raftkv.ctl.feature.support;

import io.raftkv.ctl.cli.GroupCommand;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl support} subcommands. */
@Command(
        name = "support",
        description = "Collect diagnostic data for a support request or bug report.",
        subcommands = SupportBundleCommand.class)
public final class SupportCommand extends GroupCommand {}
