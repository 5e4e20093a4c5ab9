package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.cli.GroupCommand;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl cluster} subcommands. */
@Command(
        name = "cluster",
        description = "Create or destroy a cluster, list its members, or set its zones and spares.",
        subcommands = {
            ClusterNodesCommand.class,
            ClusterPlacementCommand.class,
            ClusterCreateCommand.class,
            ClusterApplyCommand.class,
            ClusterInitCommand.class,
            ClusterDestroyCommand.class
        })
public final class ClusterCommand extends GroupCommand {}
