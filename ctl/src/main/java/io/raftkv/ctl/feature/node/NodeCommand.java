package io.raftkv.ctl.feature.node;

import io.raftkv.ctl.cli.GroupCommand;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl node} subcommands. */
@Command(
        name = "node",
        description = "Inspect, start, stop, restart and drain nodes.",
        subcommands = {
            NodeListCommand.class,
            NodeDescribeCommand.class,
            NodeLogsCommand.class,
            NodeStartCommand.class,
            NodeStopCommand.class,
            NodeRestartCommand.class,
            NodeDrainCommand.class,
            NodeUndrainCommand.class
        })
public final class NodeCommand extends GroupCommand {}
