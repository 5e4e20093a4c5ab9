package io.raftkv.ctl.feature.restore;

import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.feature.restore.cluster.RecoverClusterCommand;
import io.raftkv.ctl.feature.restore.cluster.RecoverFenceCommand;
import io.raftkv.ctl.feature.restore.quorum.RecoverQuorumCommand;
import picocli.CommandLine.Command;

/** Implements the {@code raftkvctl recover} command group. */
@Command(
        name = "recover",
        description = {
            "Recover from permanent quorum loss or the loss of all nodes.",
            "Use 'quorum' if at least one member survives, and 'cluster' if only a backup is left."
        },
        subcommands = {RecoverQuorumCommand.class, RecoverClusterCommand.class, RecoverFenceCommand.class})
public final class RecoverCommand extends GroupCommand {}
