package io.raftkv.ctl.node;

import io.raftkv.ctl.cli.CtlCommand.GroupCommand;
import io.raftkv.ctl.node.NodeChange.NodeStartCommand;
import io.raftkv.ctl.node.NodeChange.NodeStopCommand;
import io.raftkv.ctl.node.NodeDrainCommand.NodeUndrainCommand;
import io.raftkv.ctl.node.NodeListCommand.NodeDescribeCommand;
import picocli.CommandLine.Command;

/** {@code raftkvctl node}. */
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
